#include "hosting/letter_counts.h"

#include <sys/stat.h>

#include "letters/letters.h"

namespace varpulis::hosting {

std::uint64_t LetterCounts::in(const std::string& path) {
  struct stat file{};
  if (::stat(path.c_str(), &file) != 0) return 0;
  Counted counted{
      .version = {static_cast<std::int64_t>(file.st_ino), file.st_size, file.st_mtim.tv_sec, file.st_mtim.tv_nsec}};
  {
    const MutexLock lock(mutex_);
    if (const auto known = files_.find(path); known != files_.end() && known->second.version == counted.version)
      return known->second.letters;
  }
  const Result<letters::Letters::Page> all = letters::Letters(path).read({}, 0, 0);
  if (!all) return 0;
  counted.letters = all->total;
  const MutexLock lock(mutex_);
  if (files_.size() >= files_max) files_.clear();
  files_[path] = counted;
  return counted.letters;
}

}  // namespace varpulis::hosting
