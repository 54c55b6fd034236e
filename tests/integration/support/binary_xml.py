"""Writes records of .evtx files with any Binary XML (MS-EVEN6, section 2.2.12)."""
import dataclasses
import struct
from collections.abc import Sequence

FRAGMENT, NESTED, ARRAY = b"\x0f\x01\x01\x00", 0x21, 0x80


class Entity(str):
    """A reference such as `&amp;`."""


@dataclasses.dataclass
class Slot:
    index: int
    is_optional: bool = False


@dataclasses.dataclass
class Element:
    name: str
    content: Sequence[Node] = ()
    attributes: dict[str, Node] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass
class Instance:
    template: Element
    values: Sequence[Value]


Node = Element | Slot | str | bytes  # bytes are tokens
Value = tuple[int, bytes] | Instance | Element


def utf16(text: str) -> bytes:
    return text.encode("utf-16le", "surrogatepass")


def counted(text: str) -> bytes:
    return struct.pack("<H", len(utf16(text)) // 2) + utf16(text)


class ChunkWriter:
    """Like Windows, it defines names and templates where a chunk first uses them. All templates have the same GUID."""

    def __init__(self) -> None:
        self.out = bytearray(512)
        self.offsets: dict[str, int] = {}

    def record(self, content: Instance | Element, number: int) -> None:
        begin = len(self.out)
        self.out += b"**\0\0" + struct.pack("<IQQ", 0, number, 0)
        self.fragment(content)
        self.out += bytes(8 + -len(self.out) % 8)
        for place in (begin + 4, len(self.out) - 4):
            struct.pack_into("<I", self.out, place, len(self.out) - begin)

    def fragment(self, content: Instance | Element, dependency: bytes = b"") -> None:
        self.out += FRAGMENT
        if isinstance(content, Instance):
            self.instance(content)
        else:
            self.element(content, dependency)
        self.out += b"\0"

    def instance(self, instance: Instance) -> None:
        self.out += b"\x0c\x01" + bytes(4)
        if self.refer(repr(instance.template)):
            self.out += bytes(20)
            begin = self.open_size()
            self.fragment(instance.template, b"\xff\xff")
            self.close_size(begin)
        table = len(self.out) + 4
        self.out += struct.pack("<I", len(instance.values)) + bytes(4 * len(instance.values))
        for i, value in enumerate(instance.values):
            begin = len(self.out)
            if isinstance(value, tuple):
                self.out += value[1]
            else:
                self.fragment(value)
            struct.pack_into("<HH", self.out, table + 4 * i, len(self.out) - begin, value[0] if isinstance(value, tuple) else NESTED)

    def element(self, element: Element, dependency: bytes) -> None:
        self.out += (b"\x41" if element.attributes else b"\x01") + dependency
        whole = self.open_size()
        self.name(element.name)
        if element.attributes:
            listed = self.open_size()
            for number, (key, value) in enumerate(element.attributes.items(), 1):
                self.out += b"\x06" if number == len(element.attributes) else b"\x46"
                self.name(key)
                self.node(value, dependency)
            self.close_size(listed)
        self.out += b"\x02" if element.content else b"\x03"
        for node in element.content:
            self.node(node, dependency)
        self.out += b"\x04" if element.content else b""
        self.close_size(whole)

    def node(self, node: Node, dependency: bytes) -> None:
        if isinstance(node, Element):
            self.element(node, dependency)
        elif isinstance(node, Slot):
            self.out += struct.pack("<BHB", 0x0E if node.is_optional else 0x0D, node.index, 1)
        elif isinstance(node, Entity):
            self.out += b"\x09"
            self.name(node)
        else:
            self.out += node if isinstance(node, bytes) else b"\x05\x01" + counted(node)

    def name(self, name: str) -> None:
        if self.refer(name):
            code = 0
            for character in name:
                code = (code * 65599 + ord(character)) & 0xFFFF
            self.out += struct.pack("<IH", 0, code) + counted(name) + bytes(2)

    def refer(self, key: str) -> bool:
        """Whether the definition must follow."""
        self.out += struct.pack("<I", self.offsets.setdefault(key, len(self.out) + 4))
        return self.offsets[key] == len(self.out)

    def open_size(self) -> int:
        self.out += bytes(4)
        return len(self.out)

    def close_size(self, begin: int) -> None:
        struct.pack_into("<I", self.out, begin - 4, len(self.out) - begin)
