// What the users of mbed TLS share. Debian 12 has its version 2.28, Debian 13 its version 3.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <type_traits>

#include <mbedtls/pk.h>

#include "runtime/loop/kernel_random.h"

namespace scrimp::runtime {

inline int mbed_random(void* /*state*/, unsigned char* out, std::size_t size) {
    fill_from_kernel(std::as_writable_bytes(std::span(out, size)));
    return 0;
}

/// Version 3 takes a random generator as the last arguments of more functions than version 2.
template <class Function, class... Arguments>
int call_with_random(Function* function, Arguments... arguments) {
    if constexpr (std::is_invocable_v<Function*, Arguments...>) {
        return function(arguments...);
    } else {
        return function(arguments..., mbed_random, nullptr);
    }
}

/// mbed TLS requires PEM text to end with a zero byte, which counts towards its length.
inline const unsigned char* pem_data(const std::string& text) {
    return reinterpret_cast<const unsigned char*>(text.c_str());
}

class MbedKey {
  public:
    MbedKey() { mbedtls_pk_init(&key_); }
    ~MbedKey() { mbedtls_pk_free(&key_); }
    MbedKey(const MbedKey&) = delete;
    MbedKey& operator=(const MbedKey&) = delete;

    mbedtls_pk_context& get() { return key_; }
    /// Returns the library's code; 0 is success.
    int parse(const std::string& pem) {
        return call_with_random(mbedtls_pk_parse_key, &key_, pem_data(pem), pem.size() + 1, nullptr,
                                std::size_t{0});
    }

  private:
    mbedtls_pk_context key_{};
};

}  // namespace scrimp::runtime
