// The file that the package's load_module directive names. It loads into every nginx, because it
// uses none of nginx's symbols or structures.
//
// It passes on the handover module if `enable` has linked a build to the running program's size and
// modification time. Any other nginx receives an empty list of modules, which it accepts.
#include <dlfcn.h>
#include <sys/stat.h>

#include <cstdio>

namespace {

void* no_modules[] = {nullptr};

void* find_modules() {
    struct stat program = {};
    if (stat("/proc/self/exe", &program) != 0) return static_cast<void*>(no_modules);
    char path[96];
    std::snprintf(path, sizeof(path), "/var/lib/scrimplb-handover/%lld-%lld.so",
                  static_cast<long long>(program.st_size),
                  static_cast<long long>(program.st_mtime));
    void* library = dlopen(path, RTLD_NOW | RTLD_LOCAL);
    void* modules = library != nullptr ? dlsym(library, "ngx_modules") : nullptr;
    return modules != nullptr ? modules : static_cast<void*>(no_modules);
}

}  // namespace

extern "C" {

using Symbol = void (*)();

Symbol scrimplb_resolve_modules() {
    return reinterpret_cast<Symbol>(find_modules());
}

// nginx looks this list up with dlsym(), which calls an indirect function's resolver each time. A
// constructor would run only once in the master, so a reload could not turn the module on.
[[gnu::ifunc("scrimplb_resolve_modules")]] void ngx_modules();

const char* ngx_module_names[] = {"ngx_scrimplb_handover_module", nullptr};
}
