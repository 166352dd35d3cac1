// `scrimplb setup`, `invite`, `serve`, `set`, `unset` and `unserve`.
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "app/cli/application_flags.h"
#include "app/cli/ask_node.h"
#include "app/config/layout.h"
#include "app/config/sections.h"
#include "app/engines/engines.h"
#include "app/setup/invitation.h"
#include "app/setup/serve.h"
#include "app/setup/set_option.h"
#include "app/setup/set_setting.h"
#include "app/setup/setup.h"
#include "app/setup/site.h"
#include "text/canonical.h"
#include "text/duration.h"
#include "text/json_fields.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr const char* setup_footer =
    "The invitation is read from a prompt, from standard input or from SCRIMPLB_INVITATION.\n"
    "A second run changes only what its flags say.\n"
    "Exit status: 0 the node works; 1 not (the reason is printed); 3 it works, but a firewall of\n"
    "this machine seems to block visitors, or the tunnel does not reach a machine.\n"
    "Examples:\n"
    "  scrimplb setup balancer\n"
    "  scrimplb setup backend\n"
    "  scrimplb setup balancer --tunnel\n"
    "  scrimplb setup balancer --tunnel --dry-run\n"
    "  scrimplb setup balancer --join\n"
    "  scrimplb setup balancer --public-dns cloudflare://example.com/lb\n"
    "  scrimplb setup backend --seeds 's3://my-seeds?region=eu-west-1'\n";

constexpr const char* invite_footer =
    "Any number of machines can use it until it expires, and each gets the gossip key. A rotation\n"
    "of that key revokes it. Only the invitation goes to standard output.\n"
    "Examples:\n"
    "  scrimplb invite\n"
    "  scrimplb invite --for 24h | ssh 10.0.0.6 scrimplb setup backend\n";

constexpr const char* serve_footer =
    "Machines that serve the same domain share its requests. A second run replaces all options;\n"
    "`scrimplb set` changes one.\n"
    "A flag for a list may be repeated. An object is NAME=VALUE, repeated, or JSON. Passwords and\n"
    "headers can be read from a file: --basic-auth file:PATH.\n"
    "Exit status: 0 the site answers; 1 not (the reason is printed); 3 it is routed, but this\n"
    "machine cannot reach a balancer's port to try it, or another balancer cannot reach it.\n"
    "Examples:\n"
    "  scrimplb serve shop.example.com 8080\n"
    "  scrimplb serve shop.example.com,www.shop.example.com 8080 --health-check /healthz\n"
    "  scrimplb serve http://photos.home.arpa 2342 --allow 192.168.1.0/24\n"
    "  scrimplb serve www.example.com /srv/www\n"
    "  scrimplb serve nas.example.com 192.168.1.20:5000\n"
    "  scrimplb serve old.example.com --redirect-to new.example.com\n";

constexpr const char* set_footer =
    "The keys and values are the flags of `scrimplb serve`. A list or an object is replaced "
    "whole.\n"
    "Repeat the command on each machine that serves the site.\n"
    "Without a site, KEY is one of the node's own file, which is put back if the change fails.\n"
    "Exit status: 0 visitors get the change; 1 not (the reason is printed).\n"
    "Examples:\n"
    "  scrimplb set shop.example.com body-limit 50m\n"
    "  scrimplb set vault.example.com/admin allow 10.0.0.0/8 192.168.1.0/24\n"
    "  scrimplb set vault.example.com basic-auth file:/root/users\n"
    "  scrimplb set notify https://ntfy.sh/my-secret-topic\n"
    "  scrimplb set trusted-proxies 173.245.48.0/20 103.21.244.0/22\n";

constexpr const char* unset_footer =
    "If a guard is removed, the earlier file is kept as NAME.before.\n"
    "Exit status: 0 visitors get the change; 1 not (the reason is printed).\n"
    "Example:\n"
    "  scrimplb unset vault.example.com/admin allow\n";

constexpr const char* unserve_footer =
    "Other machines that serve the domain go on. A file that was edited is kept as NAME.before.\n"
    "Example:\n"
    "  scrimplb unserve shop.example.com\n";

constexpr Duration wait_longest = std::chrono::hours{24};

void add_duration(CLI::App& command, const char* flag, const char* help, Duration& value,
                  Duration longest) {
    const auto read = [flag, &value, longest](const std::string& typed) {
        const auto given = canonical::duration(typed).and_then(read_text).and_then(parse_duration);
        if (!given) throw CLI::ValidationError(flag, given.error().message);
        if (*given < std::chrono::seconds{1} || *given > longest) {
            throw CLI::ValidationError(flag, "must be from 1 s to " + rough_text(longest));
        }
        value = *given;
    };
    command.add_option_function<std::string>(flag, read, help)->type_name("DURATION");
}

void add_command_options(CLI::App& verb, CommandOptions& command) {
    verb.add_flag("--print", command.print_only, "Print the file, and change nothing");
    verb.add_flag("--force", command.force, "Replace what was edited by hand, and keep a copy");
    add_duration(verb, "--timeout", "How long to wait for the result (default: 30s)",
                 command.timeout, wait_longest);
}

int status_of(const Result<int>& outcome) {
    return outcome ? *outcome : report_error(outcome.error().message);
}

void add_setup_verb(CLI::App& setup, bool is_balancer, Verbs& verbs) {
    const auto arguments = std::make_shared<SetupArguments>();
    arguments->options.is_balancer = is_balancer;
    CLI::App* const command =
        is_balancer
            ? setup.add_subcommand("balancer", "Take visitors' requests on ports 80 and 443")
            : setup.add_subcommand("backend", "Join a balancer's cluster, by an invitation");
    command->footer(setup_footer);
    command
        ->add_option("invitation", arguments->invitation,
                     "file:PATH, or - for standard input; the process list shows one given here")
        ->type_name("INVITATION");
    if (is_balancer) {
        std::vector<std::string> names;
        for (const Engine* const engine : engines()) names.emplace_back(engine->traits().name);
        command->add_option("--proxy", arguments->proxy, "The proxy (default: the installed one)")
            ->type_name("NAME")
            ->transform(CLI::IsMember(names, CLI::ignore_case));
        command->add_flag("--join", arguments->options.joins,
                          "Join another balancer, by an invitation");
        command->add_flag("--tunnel", arguments->options.tunnel,
                          "Let machines anywhere join, by WireGuard; installs its tools");
        command
            ->add_option("--tunnel-endpoint", arguments->tunnel_endpoint,
                         "The same, with this public address (default: that of an interface)")
            ->type_name("ADDRESS[:PORT]");
        command
            ->add_option("--email", arguments->options.email,
                         "For notices of the certificate authority")
            ->type_name("ADDRESS");
        command
            ->add_option("--public-dns", arguments->public_dns,
                         "Keep the records of NAME.ZONE at cloudflare, route53, hetzner, rfc2136, "
                         "exec, or a "
                         "provider of lexicon such as porkbun; a query adds keys")
            ->type_name("PROVIDER://ZONE/NAME");
        command
            ->add_option("--dns-token-file", arguments->dns_token_file,
                         "That provider's token or key, which is copied (default: a prompt)")
            ->type_name("FILE");
    } else {
        command->add_flag("--tunnel", arguments->options.tunnel,
                          "Use the balancers' tunnel, even where a private network would do");
        command->add_flag(
            "--run", arguments->options.runs,
            "Join only the first time, then run the node in place of systemd: for a container");
    }
    // Debian 12's CLI11 would set a bound std::optional to false, even without the flag.
    command->add_flag_function(
        "--containers",
        [arguments](std::int64_t count) { arguments->options.serves_containers = count > 0; },
        "Serve the containers of Docker or Podman by their labels");
    command
        ->add_option("--address", arguments->options.address,
                     "The address or interface at which other machines reach this one")
        ->type_name("ADDRESS");
    command
        ->add_option("--seeds", arguments->seeds,
                     "Where balancers are found: s3://BUCKET, https://…, etcd://HOST:PORT, a path, "
                     "a DNS name or an address; may be repeated")
        ->type_name("URL")
        ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll)
        ->allow_extra_args(false);
    add_command_options(*command, arguments->command);
    command
        ->add_flag("--dry-run", arguments->command.dry_run,
                   "Run all checks and show what would change, without changing it")
        ->excludes("--print");
    verbs.push_back({command, [arguments] { return status_of(run_setup(*arguments)); }});
}

struct SiteWords {
    AdminOptions admin{};
    CommandOptions command{};
    std::string site{};
    std::string port{};
    std::map<std::string, std::vector<std::string>> options{};
    std::string key{};  ///< Of `set` and `unset`, like the next two.
    std::string value{};
    std::vector<std::string> more{};
    Duration lifetime = invitation_default;
};

Result<LocalNode> local_node(const AdminOptions& admin) {
    // As with other verbs, the packaged node comes before a file in the working directory.
    const bool is_packaged = admin.config_path.empty() && access(packaged::main_file, F_OK) == 0;
    const std::string path =
        is_packaged ? packaged::main_file : configuration_in_question(admin.config_path);
    if (geteuid() != 0 && access(path.c_str(), R_OK) != 0 && errno == EACCES) {
        return fail("you may not read " + path + ": run this as root, or with sudo");
    }
    return load_main_file(path).and_then([&](const Config& config) {
        return find_admin_socket(admin.socket, path).map([&](const std::string& socket) {
            return LocalNode{config, NodeClient(socket)};
        });
    });
}

Result<int> invite(const SiteWords& words, const LocalNode& node) {
    const auto invitation = make_invitation(node.config, node.client, words.lifetime);
    if (!invitation) return tl::unexpected(invitation.error());
    if (!words.command.print_only) {
        std::fprintf(
            stderr,
            "Run `scrimplb setup backend` on the new machine, and give it this invitation.\n"
            "For %s anybody who has it can join the cluster%s.\n",
            rough_text(words.lifetime).c_str(),
            node.config.keyring_file.empty() ? ", whose gossip is not encrypted" : "");
    }
    std::puts(service::invitation_text(*invitation).c_str());
    return 0;
}

int run_serve(const SiteWords& words) {
    Json keys = Json::object();
    const auto has = [&words](const char* key) { return !words.options.at(key).empty(); };
    const bool has_no_port =
        words.port.empty() && (has("redirect-to") || has("folder") || has("application-socket"));
    const Result<Json> port = has_no_port ? Json::object() : port_keys(words.port);
    for (const Result<Json>& part :
         {site_keys(words.site), port, option_keys(words.options, words.site)}) {
        if (!part) return report_error(part.error().message, exit_usage);
        keys.update(*part);
    }
    // a.example/docs/x is the file x of the folder.
    if (keys.contains("folder") && !share_paths(texts_at(keys, "paths", 1), {}))
        keys.emplace("strip-prefix", true);
    if (const auto valid = application_of(keys); !valid) {
        return report_error(valid.error().message, exit_usage);
    }
    return status_of(local_node(words.admin).and_then([&](const LocalNode& node) {
        return serve(keys, node, words.command);
    }));
}

int run_set(const SiteWords& words, const Result<Json>& keys) {
    const Result<Json> site = site_keys(words.site);
    if (words.key.empty()) {
        return report_error(
            "an option is needed after the site; `scrimplb serve --help` lists them", exit_usage);
    }
    if (!site || !keys) return report_error((site ? keys : site).error().message, exit_usage);
    return status_of(local_node(words.admin).and_then([&](const LocalNode& node) {
        return set_options(*site, *keys, node, words.command);
    }));
}

/// A site is a domain or a URL, or comes before an option.
bool names_site(const SiteWords& words) {
    const std::string first = words.site.substr(0, words.site.find('='));
    if (keys_to_unset({words.key.substr(0, words.key.find('='))})) return true;
    return !find_setting(first) && first.find_first_of("./") != std::string::npos;
}

/// The words that were taken for a site and its option are a setting and its value.
int run_set_setting(const SiteWords& words, bool removes) {
    const std::size_t equals = words.site.find('=');
    const Result<NodeSetting> setting = find_setting(words.site.substr(0, equals));
    if (!setting) return report_error(setting.error().message, exit_usage);
    std::vector<std::string> value = words.more;
    if (!words.key.empty()) value.insert(value.begin(), words.key);
    if (equals != std::string::npos) value.insert(value.begin(), words.site.substr(equals + 1));
    if (!removes && value.empty() && setting->spec.type.kind == ValueKind::Flag) value = {"true"};
    if (value.empty() != removes) {
        return report_error(removes ? "unset takes one setting at a time"
                                    : words.site + " needs a value; `scrimplb unset` removes it",
                            exit_usage);
    }
    return status_of(local_node(words.admin).and_then([&](const LocalNode& node) {
        return set_setting(*setting, value, node, words.command).map([] { return 0; });
    }));
}

void add_change_arguments(CLI::App& command, SiteWords& words) {
    command
        .add_option("site", words.site,
                    "A domain, a URL or an application; leave it out for a setting of the node")
        ->type_name("SITE")
        ->required();
    command.add_option("key", words.key, "The option or setting, such as allow")->type_name("KEY");
    command.add_flag("--print", words.command.print_only, "Print the file, and change nothing");
    add_duration(command, "--timeout", "How long to wait for the result (default: 30s)",
                 words.command.timeout, wait_longest);
}

int run_unserve(const SiteWords& words) {
    const Result<Json> site = site_keys(words.site);
    if (!site) return report_error(site.error().message, exit_usage);
    return status_of(local_node(words.admin).and_then([&](const LocalNode& node) {
        return unserve(*site, node, words.command).map([] { return 0; });
    }));
}

}  // namespace

void add_setup_verbs(CLI::App& cli, Verbs& verbs) {
    CLI::App* const setup =
        cli.add_subcommand("setup", "Make this machine a balancer or a backend");
    setup->require_subcommand(1);
    setup->footer(setup_footer);
    for (const bool is_balancer : {true, false}) add_setup_verb(*setup, is_balancer, verbs);

    const auto words = std::make_shared<SiteWords>();
    const auto add = [&](const char* verb, const char* what, const char* footer) {
        CLI::App* const command = cli.add_subcommand(verb, what);
        command->footer(footer);
        add_where(*command, {words, &words->admin});
        return command;
    };
    CLI::App* const invites =
        add("invite", "Print an invitation for another machine (on a balancer)", invite_footer);
    add_duration(*invites, "--for", "How long it is valid (default: 1h)", words->lifetime,
                 invitation_longest);
    invites->add_flag("--print", words->command.print_only, "Print only the invitation");
    verbs.push_back({invites, [words] {
                         return status_of(
                             local_node(words->admin).and_then([&](const LocalNode& node) {
                                 return invite(*words, node);
                             }));
                     }});

    CLI::App* const serves =
        add("serve", "Serve a domain by an application of this machine", serve_footer);
    serves
        ->add_option("domain", words->site, "A domain or URL, or several with commas between them")
        ->type_name("DOMAIN")
        ->required();
    serves
        ->add_option(
            "port", words->port,
            "A port here, HOST:PORT of a device, or on a balancer a folder or a Unix socket")
        ->type_name("PORT");
    add_command_options(*serves, words->command);
    serves->add_flag("--drop-guards", words->command.drop_guards,
                     "Drop the site's guards that are not given again, without a question");
    add_application_flags(*serves, words->options);
    verbs.push_back({serves, [words] { return run_serve(*words); }});

    CLI::App* const sets =
        add("set", "Change one option of a site, or one setting of this node", set_footer);
    add_change_arguments(*sets, *words);
    // Apart from the others, since CLI11 would split a list in JSON at its commas.
    const CLI::Option* const value =
        sets->add_option("value", words->value, "Its value")->type_name("VALUE");
    sets->add_option("more", words->more, "Further entries of a list or an object")
        ->type_name("VALUE");
    verbs.push_back({sets, [words, value] {
                         if (!value->empty()) words->more.insert(words->more.begin(), words->value);
                         if (!names_site(*words)) return run_set_setting(*words, false);
                         return run_set(*words, keys_to_set(words->key, words->more, words->site));
                     }});

    CLI::App* const unsets = add("unset", "Remove an option of a site, or a setting", unset_footer);
    add_change_arguments(*unsets, *words);
    unsets->add_option("more", words->more, "Further options")->type_name("KEY");
    verbs.push_back({unsets, [words] {
                         if (!names_site(*words)) return run_set_setting(*words, true);
                         words->more.push_back(words->key);
                         return run_set(*words, keys_to_unset(words->more));
                     }});

    CLI::App* const unserves =
        add("unserve", "Drain a domain on this machine, and stop serving it", unserve_footer);
    unserves->alias("rm");
    unserves->add_option("domain", words->site, "A domain or URL")->type_name("DOMAIN")->required();
    unserves->add_flag("--print", words->command.print_only, "Name the files, and change nothing");
    add_duration(*unserves, "--timeout", "How long to wait for each step (default: 30s)",
                 words->command.timeout, wait_longest);
    verbs.push_back({unserves, [words] { return run_unserve(*words); }});
}

}  // namespace scrimp::app
