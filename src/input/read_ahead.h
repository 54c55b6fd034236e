#pragma once
// An input that a thread of its own reads, while others work on what came before.
#include <functional>
#include <memory>

#include "codec/reader.h"

namespace varpulis::codec {

class ThreadPair;

/// Opens the reader that is to run ahead; it reports to `bad_records`, which may be null.
using OpenReader = std::function<Result<std::unique_ptr<EventReader>>(BadRecords* bad_records)>;

/// A reader that gives the same events. Whatever it tells goes with the events given out so far, and bad records reach `bad_records` on the
/// caller's thread, so that the caller need not know of the thread. For inputs that do not pause: files. read() takes
/// an empty builder, the same one each time, and gives it one epoch, which may have more positions than were asked for
/// this once. While read() waits it decodes too, if the reader is a SharingReader; the thread takes the work that is
/// offered to `threads->reading` while it is far enough ahead.
[[nodiscard]] Result<std::unique_ptr<EventReader>> open_read_ahead(const OpenReader& open, BadRecords* bad_records,
                                                                   std::shared_ptr<ThreadPair> threads);

}  // namespace varpulis::codec
