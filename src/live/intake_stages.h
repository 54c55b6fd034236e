#pragma once
// Connects the stages of an Intake. Only its source files include this.
#include "live/decode/batch_parser.h"
#include "live/fetch/fetcher.h"
#include "live/intake.h"
#include "live/journaling/input_journal.h"
#include "live/merge/merger.h"

namespace varpulis::live {

struct Intake::Stages {
  Stages(std::vector<InputSpec> specs, Clock& time, Options settings)
      : clock(time), options(std::move(settings)), inputs(std::move(specs)) {}

  Clock& clock;
  Options options;
  std::vector<InputSpec> inputs;
  RecordIsolation isolation{options};

  Fetcher fetcher{inputs, clock, options};

  InputJournal journal{options, isolation, [this] { fetcher.wake(); }};

  SourceOffsets offsets;
  MessageTypes types{inputs, options.input, offsets};
  RecordOrigins origins{options, types};
  InputClocks clocks{inputs};
  BatchParser parser{inputs, types, offsets};
  RecordDecoder decoder{options, inputs.size(), clocks, origins, isolation};

  Merger merger{{.inputs = inputs,
                 .types = types,
                 .clocks = clocks,
                 .decoder = decoder,
                 .isolation = isolation,
                 .clock = clock,
                 .meter_of = [this](const SplitKey& split) { return fetcher.meter_of(split); }}};
};

}  // namespace varpulis::live
