// Determines the effect of another version on the state before that version is stored, so that it can be refused.
#include "base/hinted_message.h"
#include "server/programs.h"

namespace varpulis::server {

void Programs::inspect_state(const std::string& id, std::function<void(HeldState)> done) {
  const auto answered = [this, id, done = std::move(done)](Result<hosting::StatePartsCall::Answer> parts) {
    const std::optional<hosting::Status> status = worker_.status(id);
    HeldState held{.is_lost = !worker_.keeps_state() && !(status && status->is_active())};
    if (parts) held.parts = std::move(*parts);
    else held.uncertainty = without_hint(parts.error().message());
    done(std::move(held));
  };
  worker_.call(hosting::StatePartsCall{id}, answered);
}

void Programs::find_changes(const ProgramPtr& program, const Plan& next, std::function<void(StateChanges)> done) {
  inspect_state(program->id, [this, program, next, done = std::move(done)](HeldState held) {
    if (held.parts) return done(StateChanges::of(held, nullptr, *next));
    // The worker's callback must not compile.
    estimates_.add(program->tenant, [this, program, next, done, held = std::move(held)] {
      const Plan stored = compiler_.compile(program->tenant, program->name, program->source).plan;
      done(StateChanges::of(held, stored.get(), *next));
    });
  });
}

void Programs::preview(const ProgramPtr& program, const std::string& source, Answer done) {
  Compiler::Compiled compiled = compiler_.compile(program->tenant, program->name, source);
  if (!compiled.plan) return done({.mistakes = std::move(compiled.mistakes)});
  find_changes(program, compiled.plan, [program, done = std::move(done)](StateChanges changes) {
    done({.program = program, .changes = std::move(changes)});
  });
}

}  // namespace varpulis::server
