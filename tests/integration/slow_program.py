"""A program whose steps take as long as a test needs."""


def slow_program(turns: str, where: str = "") -> str:
    """For each event of type T its loops take 20,000 times `turns`, an expression of VPL: with 100000 that is minutes."""
    calls = " + ".join([f"slow({turns})"] * 50)
    only = f" .where({where})" if where else ""
    return """fn slow(n: int) -> int:
    var i = 0
    while i < n:
        i := i + 1
    return i
""" + "".join(f"stream S{i} = T{only} .emit(v: v, spent: {calls})\n" for i in range(400))
