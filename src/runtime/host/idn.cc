#include "runtime/host/idn.h"

#include <dlfcn.h>

#include <memory>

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
    char* output = nullptr;
    const int code = to_ascii(domain.c_str(), &output, nfc_input | nontransitional);
    if (code != 0) {
        const auto text = find<ErrorText>(library.get(), "idn2_strerror");
        return fail("is not a domain name: " + std::string(text == nullptr ? "" : text(code)));
    }
    std::string converted = output;
    if (const auto release = find<Free>(library.get(), "idn2_free")) release(output);
    return converted;
}

}  // namespace scrimp::runtime
