#include "runtime/host/idn.h"

#include <dlfcn.h>

#include <algorithm>
#include <array>
#include <memory>
#include <string_view>

#include "base/lines.h"
#include "base/strings.h"

namespace scrimp::runtime {
namespace {

/// The name has its ABI version, which Debian has shipped since 2017.
constexpr const char* library_name = "libidn2.so.0";

// As in <idn2.h>.
using ToAscii = int (*)(const char* input, char** output, int flags);
using Free = void (*)(void*);
using ErrorText = const char* (*)(int code);
constexpr int nfc_input = 1;
constexpr int nontransitional = 8;  // As browsers do: "ß" is a letter of its own.
constexpr int transitional = 4;     // Also takes symbols such as "☃", as browsers do.
constexpr int disallowed = -304;

/// What the transitional conversion would replace or drop, unlike browsers.
constexpr std::array<std::string_view, 5> deviations = {"ß", "ẞ", "ς", "\u200c", "\u200d"};

bool has_deviation(std::string_view label) {
    return std::ranges::any_of(deviations, [label](std::string_view each) {
        return label.find(each) != std::string_view::npos;
    });
}

bool is_ascii(std::string_view label) {
    return std::ranges::all_of(label, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
}

template <class Function>
Function find(void* library, const char* name) {
    return reinterpret_cast<Function>(dlsym(library, name));
}

}  // namespace

Result<std::string> domain_in_punycode(const std::string& domain) {
    const std::unique_ptr<void, int (*)(void*)> library(dlopen(library_name, RTLD_NOW | RTLD_LOCAL),
                                                        [](void* open) { return dlclose(open); });
    const auto to_ascii =
        library ? find<ToAscii>(library.get(), "idn2_to_ascii_8z") : static_cast<ToAscii>(nullptr);
    if (to_ascii == nullptr) {
        return fail(
            "is not ASCII, and libidn2, which would convert it, is not installed; write it "
            "in punycode (xn--...)");
    }
    std::string converted;
    for (std::string_view rest = domain; !rest.empty();) {
        if (rest.size() < domain.size()) converted += '.';
        const std::string label(take_until(rest, '.'));
        if (is_ascii(label)) {  // libidn2 would refuse one such as "r3---a".
            converted += lower(label);
            continue;
        }
        char* output = nullptr;
        int code = to_ascii(label.c_str(), &output, nfc_input | nontransitional);
        if (code == disallowed && !has_deviation(label)) {
            code = to_ascii(label.c_str(), &output, nfc_input | transitional);
        }
        if (code != 0) {
            const auto text = find<ErrorText>(library.get(), "idn2_strerror");
            return fail("is not a domain name: " + std::string(text == nullptr ? "" : text(code)) +
                        "; if a browser takes it, write it in punycode (xn--...)");
        }
        converted += output;
        if (const auto release = find<Free>(library.get(), "idn2_free")) release(output);
    }
    return converted;
}

}  // namespace scrimp::runtime
