#include "proxy/generator/verify.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/lines.h"
#include "base/replace.h"
#include "base/strings.h"
#include "proxy/generator/input_note.h"

namespace scrimp::proxy {
namespace {

/// Limit on a line that is quoted in the error.
constexpr std::size_t shown_line_bytes_max = 80;

}  // namespace

Result<RenderInput> check_rendering(const Generator& generator, std::string_view text,
                                    RenderOptions options) {
    auto table = read_input_note(text, options);
    if (!table) return tl::unexpected(table.error());
    const bool has_streams =
        generator.lacks_with_streams != nullptr && !options.stream_target_path.empty();
    const auto lacks = has_streams ? generator.lacks_with_streams : generator.lacks;
    // A generator relies on the registry to keep these from it.
    for (const service::Route& route : table->routes) {
        const auto lack = lacks(route.application);
        if (lack) return fail(route.application.name.text() + ": " + *lack);
    }
    text = without_input_note(text);
    return check_equal(text, generator.generation_in(text), generator.render(*table, options))
        .map([&] { return RenderInput{*std::move(table), std::move(options)}; });
}

Result<void> check_equal(std::string_view text, std::string_view generation,
                         const Result<Rendered>& rendered) {
    if (!rendered) return tl::unexpected(rendered.error());
    if (rendered->text == text) return {};
    // The generation changes with any difference, so it is not reported as one.
    std::string given(text);
    if (!generation.empty()) replace_all(given, generation, rendered->generation);
    const auto differs = std::ranges::mismatch(given, rendered->text).in1;
    const std::string_view before(given.begin(), differs);
    std::string_view rest =
        std::string_view(given).substr(before.rfind('\n') + 1);  // 0 in the first line.
    return fail("line " + std::to_string(std::ranges::count(before, '\n') + 1) +
                " is not one that the generator writes: '" +
                printable(unindented(take_line(rest)), shown_line_bytes_max) + "'");
}

}  // namespace scrimp::proxy
