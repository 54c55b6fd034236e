#include "coverage/measure.h"

#include <algorithm>

#include "coverage/keys.h"
#include "coverage/probes.h"
#include "coverage/structure.h"
#include "coverage/trial.h"

namespace varpulis::coverage {
namespace {

/// Few, since a step learns only with the next epoch that its key was false.
constexpr std::size_t epoch_events = 64;

/// The plan of a tree that was changed after it had been compiled; null: `errors` says why there is none.
std::shared_ptr<const plan::Plan> plan_of(const vpl::Program& program, const catalog::Catalog& catalog,
                                          const engine::CompileOptions& options, Diagnostics& errors) {
  sema::BoundProgram bound =
      sema::analyze(program, catalog, {.purpose = options.purpose, .outside = options.outside}, errors);
  return errors.has_errors() ? nullptr : plan::make_plan(std::move(bound), false);
}

/// Lets the statements with errors do with less; all, where that is none. False: nothing is left to give up.
bool weaken(std::vector<ProbeForm>& forms, const vpl::Program& program, const Diagnostics& errors) {
  for (const bool all : {false, true}) {
    bool has_changed = false;
    for (std::size_t i = 0; i < forms.size(); ++i) {
      const SourceSpan at = program.statements[i].at;
      const auto is_inside = [&](const Diagnostic& each) {
        return each.severity == Severity::error && each.at.file == at.file && cover(at, each.at) == at;
      };
      if (forms[i] == ProbeForm::none || !(all || std::ranges::any_of(errors.all(), is_inside))) continue;
      forms[i] = forms[i] == ProbeForm::exact ? ProbeForm::pure : ProbeForm::none;
      has_changed = true;
    }
    if (has_changed) return true;
  }
  return false;
}

/// One test, with places as its compilation counts them.
class Measurement {
 public:
  /// `catalog` has the functions of probes.
  Measurement(const Test& test, const catalog::Catalog& catalog) : test_(test), catalog_(catalog) {}

  /// Whether the test passed with probes.
  bool run() {
    Probes probes;
    engine::Compilation probed;
    const bool passed = passes(trace_, [&](const Parse& parse, const engine::CompileOptions& options) {
      probed = with_probes(parse, options, probes);
      return probed.plan;
    });
    probes.add_to(points);
    if (probed.plan == nullptr) return passed;
    active = add_structure(probed, trace_, catalog_, points);
    for (vpl::Statement& statement : probed.program.statements) {
      for (const Key& key : keys_of(statement, catalog_)) keys.emplace(key.at, key.step);
    }
    return passed;
  }

  [[nodiscard]] State try_without(const Point& point) const {
    Trace trace;
    if (!run_changed(trace, [&](vpl::Program& program) { switch_off(program, point, catalog_); }))
      return State::unmeasured;
    return trace.digest() == trace_.digest() ? State::missed : State::reached;
  }

  /// Whether it is ever false.
  [[nodiscard]] State try_key(SourceSpan at) const {
    Probes probes;
    const auto insert = [&](vpl::Program& program) {
      for (vpl::Statement& statement : program.statements) {
        for (const Key& key : keys_of(statement, catalog_)) {
          if (key.at == at) probes.insert_until_false(*key.equality, catalog_);
        }
      }
    };
    Trace trace;
    if (!run_changed(trace, insert)) return State::unmeasured;
    Points seen;
    probes.add_to(seen);
    return seen[{.at = at, .goal = Goal::is_false}];
  }

  Points points;
  ActiveParts active;
  std::map<SourceSpan, Point> keys;  // with their steps

 private:
  using Parse = std::function<engine::Compilation()>;
  using Change = std::function<std::shared_ptr<const plan::Plan>(const Parse&, const engine::CompileOptions&)>;

  /// False: the changed program does not compile.
  bool run_changed(Trace& trace, const std::function<void(vpl::Program&)>& change) const {
    std::shared_ptr<const plan::Plan> plan;
    static_cast<void>(passes(trace, [&](const Parse& parse, const engine::CompileOptions& options) {
      engine::Compilation changed = parse();
      change(changed.program);
      Diagnostics errors;
      plan = plan_of(changed.program, catalog_, options, errors);
      return plan;
    }));
    return plan != nullptr;
  }

  /// Runs the plan that `change` makes of the program, in the plainest way.
  bool passes(Trace& trace, const Change& change) const {
    scenario::RunOptions options = test_.options;
    options.configuration = {
        .batch_size = epoch_events, .fast_paths = false, .stage_observer = &trace, .pattern_observer = &trace};
    options.compile = [&](const std::string& name, const std::string& text, const catalog::Catalog& plain,
                          const engine::CompileOptions& how) {
      const Parse parse = [&] {
        engine::Compilation compilation = engine::compile(name, text, plain, how);
        spell_out_absence(compilation.program);
        return compilation;
      };
      engine::Compilation result;
      result.plan = change(parse, how);
      if (result.plan != nullptr) trace.follow(result.plan);
      if (result.plan == nullptr) result.diagnostics.error("E100", {}, "the modified program does not compile");
      return result;
    };
    options.render = [](const Diagnostics&, const vpl::SourceMap&) { return std::string(); };
    return test_.run(options).passed;
  }

  engine::Compilation with_probes(const Parse& parse, const engine::CompileOptions& options, Probes& probes) const {
    std::vector<ProbeForm> forms;
    for (;;) {
      engine::Compilation compilation = parse();
      std::vector<vpl::Statement>& statements = compilation.program.statements;
      forms.resize(statements.size(), ProbeForm::exact);
      probes.clear();
      for (std::size_t i = 0; i < statements.size(); ++i) {
        const auto* const stream = std::get_if<vpl::StreamDeclaration>(&statements[i].node);
        if (stream == nullptr || !stream->is_sql) probes.insert(statements[i], forms[i], catalog_);
      }
      Diagnostics errors;
      compilation.plan = plan_of(compilation.program, catalog_, options, errors);
      if (compilation.plan != nullptr || !weaken(forms, compilation.program, errors)) return compilation;
    }
  }

  const Test& test_;
  const catalog::Catalog& catalog_;
  Trace trace_;
};

void add(const Suite& suite, const Test& test, const catalog::Catalog& catalog, const std::function<bool()>& goes_on,
         Coverage& coverage) {
  Measurement measurement(test, catalog);
  if (!measurement.run() && !test.is_stand_in && test.run(test.options).passed)
    coverage.disturbed.push_back(test.path());
  const auto of_suite = [&](Point point) {
    point.at.file = test.texts[point.at.file];
    return point;
  };
  // `trial` is asked only if no test has reached the point yet.
  const auto record = [&](const Point& local, State state, bool is_undecided, const std::function<State()>& trial) {
    const Point point = of_suite(local);
    if (!suite.is_asked_about(point.at.file) || (test.is_stand_in && suite.has_tests(point.at.file))) return;
    if (suite.is_sql(point.at.file)) return;
    if (test.is_stand_in) return note(coverage.points, point, false);
    const bool is_open = is_undecided && state != State::reached && coverage.points[point] != State::reached;
    note(coverage.points, point, is_open && goes_on() ? trial() : state);
  };
  for (const auto& each : measurement.points) {
    record(each.first, each.second, measurement.active.undecided.contains(each.first),
           [&] { return measurement.try_without(each.first); });
  }
  for (const auto& key : measurement.keys) {
    const bool is_active = measurement.active.all.contains(key.second);
    record({.at = key.first, .goal = Goal::is_true}, State::missed, is_active,
           [&] { return coverage.points[of_suite(key.second)]; });
    record({.at = key.first, .goal = Goal::is_false}, State::missed, is_active,
           [&] { return measurement.try_key(key.first); });
  }
}

}  // namespace

Coverage measure(const Suite& suite, const std::function<bool()>& goes_on) {
  Coverage coverage;
  if (suite.tests().empty()) return coverage;
  const catalog::Catalog catalog = with_probe_functions(suite.tests().front().options.catalog);
  for (const Test& test : suite.tests()) {
    if (goes_on()) add(suite, test, catalog, goes_on, coverage);
  }
  return coverage;
}

}  // namespace varpulis::coverage
