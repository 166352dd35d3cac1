#include "app/setup/password.h"

#include <unistd.h>

#include <array>
#include <cstring>
#include <iostream>

#include <nettle/blowfish.h>

#include "app/setup/command_options.h"
#include "base/assert.h"
#include "base/sha256.h"
#include "base/strings.h"

namespace scrimp::app {
namespace {

/// All three proxies know bcrypt. They check it at each request, which takes 2 ms at this cost.
constexpr int bcrypt_cost = 5;
/// bcrypt ignores the rest.
constexpr std::size_t password_bytes_max = 72;

std::string bcrypt_hash(const std::string& password, const std::string& account) {
    constexpr std::array<std::uint8_t, 2> scheme{'2', 'y'};
    std::array<std::uint8_t, BLOWFISH_BCRYPT_BINSALT_SIZE> salt{};
    std::memcpy(salt.data(), sha256(account).data(), salt.size());
    std::array<std::uint8_t, BLOWFISH_BCRYPT_HASH_SIZE> hash{};
    const int is_made = blowfish_bcrypt_hash(
        hash.data(), password.size(), reinterpret_cast<const std::uint8_t*>(password.data()),
        scheme.size(), scheme.data(), bcrypt_cost, salt.data());
    SCRIMP_ASSERT(is_made == 1);
    return {hash.begin(), hash.end() - 1};
}

}  // namespace

Result<std::string> ask_credential(const std::string& user, const std::string& domain) {
    std::string password;
    if (isatty(STDIN_FILENO) == 1) {
        password = ask_person("Password for " + printable(user) + ":", Answer::Hidden).value_or("");
        if (!password.empty() && ask_person("Once more:", Answer::Hidden) != password)
            return fail("the two passwords differ; run the command again");
    } else {
        std::getline(std::cin, password);
        password = std::string(trimmed(password));
    }
    if (password.empty()) {
        return fail(
            "a password is needed: type it at a terminal, give it on standard input, or write "
            "USER:HASH");
    }
    if (password.size() > password_bytes_max)
        return fail("the password has more than 72 bytes; choose a shorter one");
    return user + ":" + bcrypt_hash(password, user + ":" + domain);
}

}  // namespace scrimp::app
