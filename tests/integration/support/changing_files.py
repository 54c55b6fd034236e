"""Lists and reads the files of a process that may still rename or remove them."""
import contextlib
import pathlib
import stat


def retried(scan):
    """Skipping an entry that is gone would miss its content under a new name, so the scan starts again."""
    for _ in range(20):
        with contextlib.suppress(FileNotFoundError):
            return scan()
    return scan()


def list_paths(directory, pattern):
    return retried(lambda: list(pathlib.Path(directory).glob(pattern)))


def read_files(directory, pattern="**/*"):
    """The contents by path."""
    return retried(lambda: {str(path): path.read_bytes() for path in pathlib.Path(directory).glob(pattern) if stat.S_ISREG(path.lstat().st_mode)})
