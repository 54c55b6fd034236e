"""libevtx, the oracle for .evtx files."""
import ctypes
import os


def records_as_xml(path: str) -> list[str]:
    """A record that the library cannot decode is empty."""
    library = ctypes.CDLL("libevtx.so.1")
    file, count, buffer = ctypes.c_void_p(), ctypes.c_int(), ctypes.create_string_buffer(1 << 20)
    library.libevtx_file_initialize(ctypes.byref(file), None)
    assert library.libevtx_file_open(file, os.fsencode(path), 1, None) == 1, path
    library.libevtx_file_get_number_of_records(file, ctypes.byref(count), None)
    records = []
    for index in range(count.value):
        record = ctypes.c_void_p()
        is_decoded = (library.libevtx_file_get_record_by_index(file, index, ctypes.byref(record), None) == 1
                      and library.libevtx_record_get_utf8_xml_string(record, buffer, ctypes.c_size_t(len(buffer)), None) == 1)
        records.append(buffer.value.decode(errors="replace") if is_decoded else "")
        library.libevtx_record_free(ctypes.byref(record), None)
    library.libevtx_file_free(ctypes.byref(file), None)
    return records
