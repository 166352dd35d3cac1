#include "plan/hints/foreign_commands.h"

#include <array>

namespace scrimp::plan {
namespace {

constexpr ForeignCommand synonym(std::string_view words, std::string_view ours) {
    return {.words = words, .synonym = ours};
}
constexpr ForeignCommand advice(std::string_view words, std::string_view text) {
    return {.words = words, .advice = text};
}
constexpr ForeignCommand given(std::string_view placeholder, ForeignCommand row) {
    row.needs = placeholder;
    return row;
}
constexpr ForeignCommand rejected(std::string_view error, ForeignCommand row) {
    row.rejection = error;
    return row;
}

constexpr std::string_view remove_machine =
    "To remove a machine from the cluster, run this on that machine:\n"
    "$ scrimplb leave\n"
    "If the machine is already gone:\n"
    "$ scrimplb force-leave {node}\n"
    "To lock a machine out of the tunnel, even while it is running, run this on a balancer:\n"
    "$ scrimplb revoke {node}";
constexpr std::string_view add_machine =
    "To add a machine, print an invitation on the balancer:\n"
    "$ scrimplb invite\n"
    "Then run this on the new machine, and paste the invitation when it asks:\n"
    "$ scrimplb setup backend";
constexpr std::string_view first_setup =
    "On the machine that receives your visitors' requests:\n"
    "$ scrimplb setup balancer\n"
    "On a machine that only runs applications, with an invitation from the balancer:\n"
    "$ scrimplb setup backend";
constexpr std::string_view deny_address =
    "Addresses are blocked for each site. This replaces the site's deny list, so also name the "
    "addresses that are already on it:\n"
    "$ scrimplb set {site} deny {address}\n"
    "To see the current list:\n"
    "$ scrimplb set {site}";
constexpr std::string_view lift_ban =
    "Show the site's deny list:\n"
    "$ scrimplb set {site}\n"
    "Then set the list again without that address, or remove the whole list:\n"
    "$ scrimplb unset {site} deny";
constexpr std::string_view not_a_domain = "`serve` expects a domain as its first argument";

constexpr auto foreign_command_rows = std::to_array<ForeignCommand>({
    // Certificates.
    advice("cert|certs|certificate|certificates|ssl|tls revoke",
           "Scrimp LB cannot revoke a certificate. \"Account and keys\" in tls.md shows how to do "
           "that with certbot."),
    advice("cert|certs|certificate|certificates|ssl|tls import|upload|install|add",
           "Certificates are obtained automatically. To use your own, put them in a folder on the "
           "balancer:\n$ scrimplb set certificate-directory FOLDER"),
    synonym("cert|certs|certificate|certificates|ssl|tls|acme renew", "renew"),
    synonym("cert|certs|certificate|certificates|ssl|tls|acme ls|list|status|show|info", "certs"),
    synonym("cert|certs|certificate|certificates|ssl|tls|https|acme issue|get|new|on|enable",
            "certonly"),
    given("site", advice("cert|certs|certificate|certificates|ssl|tls|https|acme|letsencrypt",
                         "Certificates are obtained and renewed automatically. To see the state "
                         "of this one, run this on a balancer:\n$ scrimplb explain {site}")),
    advice("cert|certs|certificate|certificates|ssl|tls|https|acme|letsencrypt|certbot",
           "Certificates are obtained and renewed automatically. To see when each one expires, "
           "run this on a balancer:\n$ scrimplb apps"),
    given("site", advice("renew|renewal",
                         "Certificates are renewed automatically, and no command forces a renewal. "
                         "To see the expiry date or why a renewal failed, run this on a balancer:\n"
                         "$ scrimplb explain {site}")),
    advice("renew|renewal",
           "Certificates are renewed automatically, so you need no cron job. To see whether a "
           "renewal has failed, run this on a balancer:\n$ scrimplb status"),
    advice("certonly|issue|obtain",
           "Every site gets a certificate automatically, once its DNS record points to the "
           "balancer. To add a site:\n$ scrimplb serve {site} {port}\n"
           "To check the certificate of a site that you already serve:\n$ scrimplb explain {site}"),
    advice("register|email|update-account",
           "The account at Let's Encrypt is created automatically. To set its email address:\n"
           "$ scrimplb set email {email}"),

    // Machines and the tunnel.
    advice("node|nodes|machine|machines|member|members|peer|peers|backend|server|cluster "
           "rm|remove|delete|kick",
           remove_machine),
    advice("node|nodes|machine|machines|member|members|peer|peers|backend|server|cluster|swarm "
           "add|new|create|join|join-token|invite",
           add_machine),
    given("node", synonym("node|machine|member|peer|backend show|info|status", "explain")),
    synonym("node|machine|member|peer|backend inspect", "explain"),
    advice("node|machine|backend drain|cordon|disable|pause",
           "To stop sending requests to a machine, run this on a balancer:\n"
           "$ scrimplb maintenance on --node {node} --all-balancers"),
    synonym("node|nodes|machine|machines|member|members|peer|peers|backend|backends|servers|"
            "cluster ls|list|status|info|show",
            "members"),

    synonym("add|create|new node|machine|backend|peer|server", "add-node"),
    synonym("remove|delete node|machine|backend|peer|server", "kick"),
    synonym("cluster|swarm init|create", "setup balancer"),
    synonym("drain|disable|pause node|machine|backend", "cordon"),
    synonym("undrain|enable|resume node|machine|backend", "uncordon"),
    advice("kick|evict|remove-node|forget", remove_machine),
    given("node", advice("leave", remove_machine)),
    advice("add-node|join-token|enroll|pair|login|connect", add_machine),
    advice("join", add_machine),
    advice("cordon",
           "To stop sending requests to a machine, run this on a balancer:\n"
           "$ scrimplb maintenance on --node {node} --all-balancers"),
    advice("uncordon",
           "To send requests to a machine again, run this on a balancer:\n"
           "$ scrimplb maintenance off --node {node} --all-balancers"),
    given("node", synonym("node|machine|peer|members|whois", "explain")),
    synonym("node|nodes|machine|machines|peer|peers|backends|servers|devices|cluster|ip|whoami",
            "members"),
    synonym("logout|disconnect", "leave"),
    synonym("ping", "rtt"),
    synonym("netcheck", "reachability"),
    advice("tunnel|wireguard|wg|vpn up|on|enable|create|start|setup|init|add",
           "Turn the tunnel on on the balancer. The command prints an invitation:\n"
           "$ scrimplb setup balancer --tunnel\n"
           "Then run this on the machine at home:\n$ scrimplb setup backend"),
    advice("tunnel|wireguard|wg|vpn down|off|disable|stop|rm|remove|delete|revoke",
           "To remove a machine from the tunnel, run this on a balancer:\n"
           "$ scrimplb revoke {node}"),
    advice("tunnel|tunnels|wireguard|wg|vpn",
           "To see the state of the tunnel and the last handshake with each machine:\n"
           "$ scrimplb status\n"
           "To turn the tunnel on, run this on the balancer:\n$ scrimplb setup balancer --tunnel"),
    synonym("setup|init|install balancer|lb|load-balancer|loadbalancer|proxy|master|manager|"
            "vps|gateway|edge|frontend",
            "setup balancer"),
    synonym("setup|init|install backend|client|agent|worker|home|app", "setup backend"),
    synonym("setup tunnel|wireguard|vpn", "tunnel up"),
    synonym("setup ssl|tls|https", "certs"),
    given("domain", synonym("configure", "edit")),
    advice("setup|init|install|bootstrap|configure", first_setup),

    // Adding and removing sites.
    rejected(not_a_domain, synonym("serve http|https|add|create|new", "serve")),
    rejected(not_a_domain, synonym("serve tcp", "tcp")),
    rejected(not_a_domain, synonym("serve udp", "udp")),
    synonym("serve|funnel status|list|ls", "apps"),
    synonym("serve|funnel off|stop|reset|rm|remove|delete", "unserve"),
    synonym("tcp|stream", "serve --tcp"),
    synonym("udp", "serve --udp"),
    synonym("add|create|new|expose|publish|funnel|reverse-proxy|file-server|forward|share|http|"
            "static|link|map",
            "serve"),
    given("port", synonym("proxy|route|host|site|up|run|start|deploy", "serve")),
    synonym("remove|delete|del|destroy|unexpose|unpublish|unlink|drop", "unserve"),
    advice("redirect|redir",
           "To redirect all requests for one domain to another:\n"
           "$ scrimplb serve {site} --redirect-to {other}"),
    advice("rename|mv|move",
           "To change the domain of a site:\n"
           "$ scrimplb set {site} domains {other}"),
    advice("scale",
           "To add a backend, serve the same site on another machine. The machines then "
           "share its requests:\n$ scrimplb serve {site} PORT"),

    // Options of a site.
    given("site", advice("unset",
                         "To list the options that you can remove:\n$ scrimplb set {site}\n"
                         "To remove the whole site:\n$ scrimplb unserve {site}")),
    advice("set",
           "To list the options of a site:\n$ scrimplb set SITE\n"
           "To change a setting of the node, such as notify or email:\n$ scrimplb set KEY VALUE"),
    given("domain", synonym("get|config|settings", "edit")),
    given("site", advice("edit|options",
                         "To list the options of a site, with the commands that change them:\n"
                         "$ scrimplb set {site}")),
    given("address", synonym("block|ban|deny|blacklist|blocklist ip|add", "block")),
    advice("block|ban|deny|blacklist|blocklist", deny_address),
    advice("unblock|unban", lift_ban),
    advice("allow|whitelist|allowlist|restrict|acl|access-list",
           "This allows only these addresses, and rejects all other visitors. It replaces the "
           "site's allow list:\n$ scrimplb set {site} allow {address}"),
    advice("passwd|password|htpasswd|hash-password|auth|basic-auth|protect|adduser|useradd",
           "To protect a site with basic auth, name all of its users. The command asks for their "
           "passwords:\n$ scrimplb set {site} basic-auth {user}"),
    advice("firewall|ufw|ports",
           "Scrimp LB does not open ports in your firewall. This checks it, and "
           "prints the rules that you need:\n$ scrimplb doctor"),
    advice("notify|alert|alerts|notifications|webhook",
           "To get a message when a site goes down:\n$ scrimplb set notify {url}"),
    rejected("'off' is not a URL or a command for notify",
             advice("set notify off|false|no|none|disable|disabled",
                    "To turn notifications off:\n$ scrimplb unset notify")),

    // Starting and stopping.
    given("site", advice("disable|stop|pause|down|suspend|offline|off",
                         "To take the site offline and keep its options, run this on each machine "
                         "that serves it. Visitors then get a 503 page:\n"
                         "$ scrimplb maintenance on {site}\n"
                         "To remove the site instead:\n$ scrimplb unserve {site}")),
    given("site", advice("enable|start|resume|unpause|up|live|online|on",
                         "To put a site back in service after maintenance:\n"
                         "$ scrimplb maintenance off {site}\n"
                         "To add a new site:\n$ scrimplb serve {site} PORT")),
    given("site", advice("restart|redeploy|deploy|update|upgrade",
                         "Scrimp LB does not run your application, but it can drain it while your "
                         "own command restarts it:\n"
                         "$ scrimplb deploy {site} -- systemctl restart SERVICE")),
    advice("start|up|run|enable|daemon",
           "The node runs as a systemd service:\n$ systemctl enable --now scrimplb\n"
           "If this machine is not set up yet, start here:\n$ scrimplb help setup"),
    advice("stop|down|quit|shutdown|kill|disable|pause",
           "To take this machine's sites offline:\n$ scrimplb maintenance on\n"
           "To stop the node (on a balancer, the proxy keeps running):\n$ systemctl stop scrimplb"),
    advice("resume|unpause",
           "To put this machine's sites back in service:\n"
           "$ scrimplb maintenance off"),
    advice("restart|reboot|reopen",
           "To apply a changed configuration file:\n$ scrimplb reload\n"
           "To restart the node:\n$ systemctl restart scrimplb"),
    synonym("apply|refresh|sync|daemon-reload|force-reload", "reload"),
    given("site", advice("rollback",
                         "Scrimp LB does not keep versions of your application. Start the old "
                         "version with your own command:\n$ scrimplb deploy {site} -- COMMAND")),
    advice("rollback|undo|revert",
           "To return the proxy to an earlier configuration, find its generation and then name "
           "it:\n$ scrimplb config history\n$ scrimplb config rollback GENERATION"),

    // Looking.
    synonym("show|get|print|view config", "config render"),
    synonym("test|check config", "validate"),
    given("site", synonym("apps|routes|doctor|ps|list|inspect|show|info|describe|details|"
                          "check|test|health|why|trace|curl|diagnose|debug|site|app|domain",
                          "explain")),
    synonym("ps|list|sites|site|hosts|domains|services|app|applications|vhosts|proxies|show|get",
            "apps"),
    synonym("info|health|state|stats|overview|summary|details|is-active|errors|problems", "status"),
    synonym("maintenance status|list|ls|show", "status"),
    synonym("top|watch|monitor", "status --watch"),
    synonym("inspect|describe|why", "explain"),
    synonym("log|access-log|requests|traffic", "logs"),
    synonym("tail|follow", "logs --follow"),
    synonym("audit|journal", "events"),
    synonym("upstreams", "routes"),
    synonym("check|diagnose|troubleshoot|healthcheck|fix|repair", "doctor"),
    synonym("bugreport|report|support", "debug"),
    synonym("-v", "version"),
    advice("dashboard|ui|gui|web|webui|admin|panel|console|open",
           "Every node serves a dashboard on its admin socket. Give your user access to it, "
           "once:\n$ sudo usermod -aG scrimplb $USER\n"
           "Then run this on your own computer, and open http://localhost:9990/ in a browser:\n"
           "$ ssh -L 9990:/run/scrimplb/admin.sock USER@MACHINE"),
    advice("metrics|prometheus",
           "The node serves Prometheus metrics on its admin socket:\n"
           "$ curl --unix-socket /run/scrimplb/admin.sock http://localhost/metrics"),
    advice("dns",
           "Point the domain's A or AAAA record to the balancer. To check it, run this on "
           "the balancer:\n$ scrimplb explain {site}"),
    advice("docker|podman|labels",
           "To serve containers by their labels, add --containers to this machine's setup "
           "command:\n$ scrimplb setup balancer --containers"),

    // The configuration and the installation.
    synonym("-t|test|configtest|test-config|check-config|lint|verify", "validate"),
    synonym("config test|check|validate", "validate"),
    synonym("config reload|apply", "reload"),
    synonym("config set", "set"),
    synonym("config unset", "unset"),
    synonym("config show|dump|print|view|cat|export", "config render"),
    synonym("adapt|dump|cat", "config render"),
    synonym("config ls|list|log", "config history"),
    synonym("fmt", "validate --fix"),
    synonym("config edit|get", "edit"),
    advice("edit|options|settings",
           "To list the options of a site:\n$ scrimplb set SITE\n"
           "The settings of the node are in /etc/scrimplb/scrimp.json. After you edit that file:\n"
           "$ scrimplb reload"),
    advice("backup|export|save|snapshot",
           "A backup is an archive of these folders. It contains private keys, so keep it secret:\n"
           "$ tar -czf /root/scrimplb.tgz /etc/scrimplb /var/lib/scrimplb*"),
    advice("restore",
           "Stop the node, unpack the backup, and repeat the setup (on a backend, with "
           "`setup backend`):\n$ systemctl stop scrimplb\n$ tar -xzf {file} -C /\n"
           "$ scrimplb setup balancer"),
    advice("import|migrate",
           "Scrimp LB cannot import another proxy's configuration file. Add each site:\n"
           "$ scrimplb serve SITE PORT\n"
           "Containers can keep their labels. To see what would be served:\n"
           "$ scrimplb containers balancer"),
    advice("upgrade|update|self-update",
           "Upgrade one machine at a time. The proxy and your applications keep running. "
           "If you installed with install.sh, on Debian or Ubuntu:\n$ apt update && apt upgrade\n"
           "On other systems, run install.sh again. If you built the packages yourself:\n"
           "$ apt install ./scrimplb*.deb"),
    advice("uninstall|purge",
           "This removes Scrimp LB with all of its sites, keys and certificates:\n"
           "$ apt purge scrimplb"),
    advice("exec|ssh|shell|build|pull|push",
           "Scrimp LB only routes requests. Use Docker, systemd or ssh to build and run your "
           "applications."),
    advice("completion|completions",
           "The package installs completions for bash, zsh and fish. To list all commands:\n"
           "$ scrimplb --help-all"),
    synonym("commands|man|docs|usage", "--help-all"),
});

}  // namespace

std::span<const ForeignCommand> foreign_commands() {
    return foreign_command_rows;
}

}  // namespace scrimp::plan
