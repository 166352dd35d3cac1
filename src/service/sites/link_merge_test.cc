#include "service/sites/link_merge.h"

#include <algorithm>
#include <array>
#include <set>
#include <string>

#include <gtest/gtest.h>

#include "base/random.h"
#include "service/application/share_links.h"
#include "service/sites/change_recorder.h"
#include "service/sites/changed_applications.h"
#include "service/sites/site_records.h"

namespace scrimp::service {
namespace {

/// A backend of a.example that types `share` and `unshare`, and hears of others only in meet().
class SharingMachine {
  public:
    explicit SharingMachine(const std::string& name) : recorder_(name, name) {
        (void)recorder_.record(0, std::array{file_}, changes_);
    }

    /// The name is also the link's secret, unless `secret` is given.
    void share(const std::string& name, const std::string& secret = "") {
        std::vector<ShareLink> list = links_without(name);
        list.push_back(make_share_link(name, view_of(name + secret), 0).link);
        std::ranges::sort(list);
        set(list);
    }
    void unshare(const std::string& name) { set(links_without(name)); }
    void set(std::optional<std::vector<ShareLink>> list) {
        file_.options = SharedOptions(Options{.share = std::move(list)});
        recorder_.begin_command({.set = {file_value(file_, {option})}});
        Json stored;
        write_changes(stored, recorder_.record(++clock, std::array{file_}, changes_));
        changes_.merge(read_changes(stored));
    }
    /// Does what `unserve` and another `serve` do.
    void start_afresh() {
        changes_.merge(changes_.clearings([](const OptionChange&) { return true; }));
        file_.options = {};
        recorder_ = {"again", "again"};
        (void)recorder_.record(++clock, std::array{file_}, changes_);
    }
    void meet(SharingMachine& other) {
        changes_.merge(other.changes_.records().changes);
        other.changes_.merge(changes_.records().changes);
    }

    [[nodiscard]] std::vector<ShareLink> links_without(const std::string& name) const {
        std::vector<ShareLink> list = effective_applications({file_}, changes_)
                                          .at(0)
                                          .options->share.value_or(std::vector<ShareLink>());
        std::erase_if(list, [&name](const ShareLink& each) { return each.name == name; });
        return list;
    }
    [[nodiscard]] std::set<std::string> names() const {
        std::set<std::string> all;
        for (const ShareLink& each : links_without("")) all.insert(each.name);
        return all;
    }
    [[nodiscard]] bool has_conflict() const { return !changes_.find(option)->conflicting.empty(); }

  private:
    static inline std::int64_t clock = 0;
    static inline const SiteOption option{{443, "a.example"}, "share"};

    Application file_{.name = Name::parse("shop").value(),
                      .listen_port = 443,
                      .application_port = 8080,
                      .domains = {Domain::parse("a.example").value()}};
    ChangeRecorder recorder_;
    SiteMemory changes_;
};

class ConcurrentLinks : public testing::Test {
  protected:
    using Names = std::set<std::string>;

    void share_everywhere(const Names& names) {
        for (const std::string& each : names) here.share(each);
        here.meet(there);
    }
    Names after_meeting() {
        here.meet(there);
        EXPECT_EQ(here.links_without(""), there.links_without(""));
        return here.names();
    }

    SharingMachine here{"here"};
    SharingMachine there{"there"};
};

TEST_F(ConcurrentLinks, are_kept_unless_somebody_has_ended_them) {
    share_everywhere({"former", "gran"});
    here.unshare("former");
    there.share("new");
    EXPECT_EQ(after_meeting(), (Names{"gran", "new"}));
    EXPECT_FALSE(here.has_conflict());
}

TEST_F(ConcurrentLinks, are_kept_if_both_are_the_first_link) {
    here.share("ann");
    there.share("bob");
    EXPECT_EQ(after_meeting(), (Names{"ann", "bob"}));
}

TEST_F(ConcurrentLinks, of_one_name_are_replaced_by_the_later_one_for_good) {
    share_everywhere({"gran"});
    here.share("gran", "earlier");
    there.share("gran", "later");
    SharingMachine cut_off("third");
    cut_off.meet(here);
    const std::vector<ShareLink> later = there.links_without("");
    after_meeting();
    EXPECT_EQ(here.links_without(""), later);
    EXPECT_TRUE(here.has_conflict());

    here.unshare("gran");
    cut_off.share("new");
    here.meet(cut_off);
    EXPECT_EQ(here.names(), Names{"new"});
}

TEST_F(ConcurrentLinks, do_not_return_after_unset) {
    share_everywhere({"former"});
    here.set(std::nullopt);
    there.share("new");
    EXPECT_EQ(after_meeting(), Names{"new"});
}

TEST_F(ConcurrentLinks, do_not_return_after_their_end_has_left_the_history) {
    share_everywhere({"former", "gran"});
    here.unshare("former");
    for (std::size_t i = 0; i <= history_digests_max; ++i) here.share("guest", std::to_string(i));
    there.share("new");
    EXPECT_EQ(after_meeting().count("former"), 0U);
    EXPECT_EQ(here.names().count("gran"), 1U);
    EXPECT_TRUE(here.has_conflict());
}

TEST_F(ConcurrentLinks, do_not_return_after_the_site_was_removed_and_served_again) {
    share_everywhere({"former"});
    here.unshare("former");
    here.start_afresh();
    here.share("ann");
    there.share("bob");
    EXPECT_EQ(after_meeting().count("former"), 0U);
}

TEST_F(ConcurrentLinks, are_exactly_those_that_nobody_has_ended_after_any_partitions) {
    for (std::uint64_t seed = 0; seed < 30; ++seed) {
        Random random(seed);
        std::array machines{SharingMachine("a"), SharingMachine("b"), SharingMachine("c")};
        const auto any = [&]() -> SharingMachine& { return machines.at(random.below(3)); };
        Names wanted;
        for (int step = 0; step < 25; ++step) {
            SharingMachine& machine = any();
            const Names known = machine.names();
            if (random.chance(0.3)) {
                machine.meet(any());
            } else if (known.empty() || random.chance(0.6)) {
                machine.share(*wanted.insert(std::to_string(step)).first);
            } else {
                machine.unshare(*known.begin());
                wanted.erase(*known.begin());
            }
        }
        for (const std::size_t other : {1U, 2U, 1U}) machines[0].meet(machines.at(other));
        for (const SharingMachine& each : machines) ASSERT_EQ(each.names(), wanted) << seed;
    }
}

}  // namespace
}  // namespace scrimp::service
