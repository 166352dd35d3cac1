// scrimplb-reference ROOT [--check]: rewrites the schema, the tables of the manual and the
// troubleshooting page in the source tree ROOT. With --check it changes nothing, and fails if a
// file is stale.
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <set>
#include <sstream>

#include "problems/troubleshooting.h"
#include "reference.h"

namespace scrimp::reference {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view marker_begin = "<!-- ./dev reference: ";
constexpr std::string_view marker_end = " -->";
constexpr std::string_view codes_marker =
    "<!-- ./dev reference generates the rest of this page. -->\n";

std::string contents_of(const fs::path& path) {
    std::ifstream in(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
}

class Writer {
  public:
    explicit Writer(bool only_checks) : only_checks_(only_checks) {}

    /// Returns whether all files are up to date now.
    bool run(const fs::path& root) {
        update(root / "packaging/scrimplb.schema.json", schema_text());
        update_troubleshooting(root / "docs/troubleshooting.md");
        for (const char* const folder : {"docs", "examples/scripts", "examples/template"}) {
            for (const auto& page : fs::directory_iterator(root / folder)) {
                if (page.path().extension() != ".md") continue;
                update(page.path(), with_tables(contents_of(page.path())));
            }
        }
        for (const auto& [name, table] : tables_) {
            if (!placed_.contains(name)) complain("no page has the table '" + name + "'");
        }
        return is_good_;
    }

  private:
    void complain(const std::string& fault) {
        std::cerr << fault << '\n';
        is_good_ = false;
    }

    /// Replaces the list of problem codes at the end of the page.
    void update_troubleshooting(const fs::path& path) {
        const std::string page = contents_of(path);
        const std::size_t marker = page.find(codes_marker);
        if (marker == std::string::npos) return complain(path.string() + " has no list of codes");
        update(path,
               page.substr(0, marker + codes_marker.size()) + problems::troubleshooting_markdown());
    }

    /// Replaces the table or list that follows each marker.
    std::string with_tables(const std::string& page) {
        if (page.find(marker_begin) == std::string::npos) return page;
        std::istringstream lines(page);
        std::string text;
        bool is_in_old_table = false;
        for (std::string line; std::getline(lines, line);) {
            is_in_old_table = is_in_old_table && (line.starts_with('|') || line.starts_with("- "));
            if (is_in_old_table) continue;
            text += line + '\n';
            if (!line.starts_with(marker_begin) || !line.ends_with(marker_end)) continue;
            line.resize(line.size() - marker_end.size());
            const auto table = tables_.find(line.substr(marker_begin.size()));
            if (table == tables_.end()) {
                complain("there is no table '" + line.substr(marker_begin.size()) + "'");
                continue;
            }
            text += table->second;
            placed_.insert(table->first);
            is_in_old_table = true;
        }
        return text;
    }

    void update(const fs::path& path, const std::string& text) {
        if (contents_of(path) == text) return;
        if (only_checks_) return complain(path.string() + " is stale: run ./dev reference");
        std::ofstream out(path, std::ios::binary);
        if (!(out << text << std::flush)) return complain("cannot write " + path.string());
        std::cout << "wrote " << path.string() << '\n';
    }

    std::map<std::string, std::string> tables_ = tables();
    std::set<std::string> placed_;
    bool only_checks_;
    bool is_good_ = true;
};

}  // namespace
}  // namespace scrimp::reference

int main(int count, char** words) {
    const std::vector<std::string> arguments(words + 1, words + count);
    const bool only_checks = arguments.size() == 2 && arguments[1] == "--check";
    if (arguments.size() != 1 && !only_checks) {
        std::cerr << "usage: scrimplb-reference ROOT [--check]\n";
        return 2;
    }
    return scrimp::reference::Writer(only_checks).run(arguments[0]) ? 0 : 1;
}
