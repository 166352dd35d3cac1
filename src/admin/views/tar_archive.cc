#include "admin/views/tar_archive.h"

#include <zlib.h>

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "base/assert.h"

namespace scrimp::admin {
namespace {

constexpr std::size_t block_bytes = 512;

/// Offset and length of a field in a tar header.
struct HeaderField {
    std::size_t at;
    std::size_t bytes;
};
constexpr HeaderField name_field{0, 100};
constexpr HeaderField mode_field{100, 8};
constexpr HeaderField owner_field{108, 8};
constexpr HeaderField group_field{116, 8};
constexpr HeaderField size_field{124, 12};
constexpr HeaderField time_field{136, 12};
constexpr HeaderField sum_field{148, 8};
constexpr std::size_t type_at = 156;
constexpr std::size_t magic_at = 257;

void put(std::string& header, std::size_t at, std::string_view text) {
    header.replace(at, text.size(), text);
}

/// Octal digits and a final zero byte.
void put_number(std::string& header, const HeaderField& field, std::uint64_t number) {
    for (std::size_t i = field.bytes - 1; i-- > 0; number /= 8) {
        header[field.at + i] = static_cast<char>('0' + number % 8);
    }
}

std::string header_of(const ArchivedFile& file, std::int64_t at) {
    SCRIMP_ASSERT(file.name.size() <= name_field.bytes);
    std::string header(block_bytes, '\0');
    put(header, name_field.at, file.name);
    put_number(header, mode_field, 0600);
    put_number(header, owner_field, 0);
    put_number(header, group_field, 0);
    put_number(header, size_field, file.text.size());
    put_number(header, time_field, static_cast<std::uint64_t>(std::max<std::int64_t>(at, 0)));
    header[type_at] = '0';
    put(header, magic_at, std::string_view("ustar\00000", 8));
    // The checksum is computed with spaces in its own field.
    put(header, sum_field.at, "        ");
    std::uint64_t sum = 0;
    for (const char each : header) sum += static_cast<unsigned char>(each);
    put_number(header, {sum_field.at, sum_field.bytes - 1}, sum);
    header[sum_field.at + sum_field.bytes - 2] = '\0';
    return header;
}

}  // namespace

std::string tar_archive(std::span<const ArchivedFile> files, std::int64_t at) {
    std::string archive;
    for (const ArchivedFile& file : files) {
        archive += header_of(file, at) + file.text;
        archive.append((block_bytes - file.text.size() % block_bytes) % block_bytes, '\0');
    }
    return archive.append(2 * block_bytes, '\0');
}

std::string gzipped(const std::string& bytes) {
    constexpr int gzip_window = 15 + 16;
    constexpr int memory_level = 8;
    z_stream stream{};
    // Fails only if there is no memory.
    SCRIMP_ASSERT(deflateInit2(&stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, gzip_window,
                               memory_level, Z_DEFAULT_STRATEGY) == Z_OK);
    std::string packed(deflateBound(&stream, static_cast<uLong>(bytes.size())), '\0');
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream.avail_in = static_cast<uInt>(bytes.size());
    stream.next_out = reinterpret_cast<Bytef*>(packed.data());
    stream.avail_out = static_cast<uInt>(packed.size());
    SCRIMP_ASSERT(deflate(&stream, Z_FINISH) == Z_STREAM_END);
    packed.resize(stream.total_out);
    deflateEnd(&stream);
    return packed;
}

}  // namespace scrimp::admin
