// A directory whose store answers when the test says so.
#include <future>
#include <semaphore>

#include "tenancy/directory.h"
#include "tenancy/store.h"
#include "tenancy/testing/samples.h"

namespace varpulis::tenancy {
namespace {

class HeldStore final : public Store {
 public:
  Result<Contents> read() override { return Contents(); }
  Result<void> write(const std::vector<Change>& changes) override {
    changes_ = changes.size();
    asked_.release();
    answered_.acquire();
    return answer_;
  }

  /// Waits for the next transaction, and gives the number of its changes.
  std::size_t next() {
    asked_.acquire();
    return changes_;
  }
  void answer(Result<void> answer) {
    answer_ = std::move(answer);
    answered_.release();
  }

 private:
  std::binary_semaphore asked_{0}, answered_{0};
  std::size_t changes_ = 0;
  Result<void> answer_;
};

class HeldDirectory : public ::testing::Test {
 protected:
  HeldDirectory() {
    auto store = std::make_unique<HeldStore>();
    store_ = store.get();
    directory_ = Directory::open(std::move(store)).value();
  }

  std::future<Result<void>> ask(Command command) {
    const auto answer = std::make_shared<std::promise<Result<void>>>();
    directory_->apply(std::move(command), [answer](Result<void> done) { answer->set_value(std::move(done)); });
    return answer->get_future();
  }
  [[nodiscard]] Command program(const std::string& id, const std::string& name) const {
    return AddProgram{{.id = id, .tenant = plant_.id, .name = name}};
  }
  [[nodiscard]] std::vector<std::string> named(const std::string& name) const {
    std::vector<std::string> ids;
    for (const auto& each : directory_->programs_named(plant_.id, name)) ids.push_back(each->id);
    return ids;
  }

  Made plant_ = make_tenant("Plant", "free", {}, testing::march, testing::chance_of(1));
  HeldStore* store_ = nullptr;
  std::unique_ptr<Directory> directory_;
};

TEST_F(HeldDirectory, shows_and_answers_a_change_only_once_it_is_written) {
  std::future<Result<void>> added = ask(plant_.command);
  store_->next();
  EXPECT_EQ(added.wait_for(std::chrono::seconds(0)), std::future_status::timeout);
  EXPECT_FALSE(directory_->tenant(plant_.id));
  store_->answer({});
  EXPECT_TRUE(added.get());
  EXPECT_TRUE(directory_->tenant(plant_.id));
}

TEST_F(HeldDirectory, writes_commands_that_wait_in_one_transaction) {
  ask(plant_.command);
  store_->next();
  std::vector<std::string> seen;
  directory_->apply(program("a", "Heat"), [&](const Result<void>& /*done*/) { seen = named("Heat"); });
  std::future<Result<void>> twice = ask(program("a", "Heat"));
  ask(program("b", "Heat"));
  ask(program("c", "Heat"));
  ask(RemoveProgram{"c"});
  std::future<Result<void>> last = ask(ChangeProgram{.id = "a", .name = "Cold"});
  store_->answer({});
  EXPECT_EQ(store_->next(), 9U);  // two for a new program, with the next number; two for a removal, with its versions
  store_->answer({});
  EXPECT_TRUE(last.get());
  EXPECT_EQ(twice.get().error().code(), ErrorCode::already_exists);
  EXPECT_EQ(seen, std::vector<std::string>{"a"}) << "an answer sees its own change, and no later one";
  EXPECT_EQ(directory_->program("b")->number, 2U);
  EXPECT_EQ(named("Heat"), std::vector<std::string>{"b"});
  EXPECT_EQ(named("Cold"), std::vector<std::string>{"a"});
  EXPECT_TRUE(directory_->programs_named("another", "Cold").empty());
}

TEST_F(HeldDirectory, forgets_all_of_a_transaction_that_fails) {
  ask(plant_.command);
  store_->next();
  std::future<Result<void>> unknown = ask(RemoveProgram{"x"});
  std::future<Result<void>> first = ask(program("a", "Heat")), twice = ask(program("a", "Heat"));
  store_->answer({});
  store_->next();
  store_->answer(Error(ErrorCode::unavailable, "the disk is full"));
  EXPECT_EQ(unknown.get().error().code(), ErrorCode::not_found);
  EXPECT_EQ(first.get().error().code(), ErrorCode::unavailable);
  EXPECT_EQ(twice.get().error().code(), ErrorCode::unavailable);
  EXPECT_FALSE(directory_->program("a"));

  std::future<Result<void>> again = ask(program("a", "Heat"));
  store_->next();
  store_->answer({});
  EXPECT_TRUE(again.get());
  EXPECT_EQ(directory_->program("a")->number, 1U);
}

}  // namespace
}  // namespace varpulis::tenancy
