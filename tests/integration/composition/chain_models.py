"""Windows and sequences over lists of rows, from which the stages build their models."""
import collections
import datetime
import zoneinfo

ZONE = "Europe/Berlin"

# Every event and every result has these fields, so that any stage can read any other. `t` is in ms.
Row = collections.namedtuple("Row", "t k v i")


def groups(rows, key):
    result = collections.defaultdict(list)
    for row in rows:
        result[key(row)].append(row)
    return result


def total(rows, keyed):
    v = sum(row.v for row in rows)
    return Row(max(row.t for row in rows), rows[0].k if keyed else v % 3, v, max(row.i for row in rows))


def on_grid(size, slide):
    def cut(rows):
        starts = range((rows[0].t - size) // slide * slide + slide, rows[-1].t + 1, slide)
        return [[row for row in rows if start <= row.t < start + size] for start in starts]
    return cut


def until(ends):
    def cut(rows):
        windows = []
        for row in rows:
            if not windows or ends(windows[-1], row):
                windows.append([])
            windows[-1].append(row)
        return windows
    return cut


def by_gap(gap):
    return until(lambda window, row: row.t - window[-1].t > gap)


def by_count(size, slide):
    return lambda rows: [rows[end - size:end] for end in range(size, len(rows) + 1, slide)]


def by_day(rows):
    zone = zoneinfo.ZoneInfo(ZONE)
    return groups(rows, lambda row: datetime.datetime.fromtimestamp(row.t / 1000, zone).date()).values()


def totals(cut, keyed):
    def model(rows, end):
        keys = groups([row for _, row in rows], lambda row: row.k if keyed else 0)
        return [total(window, keyed) for own in keys.values() for window in cut(own) if window]
    return model


def sequence(rows, within):
    """For each row of input 0: the row, and the rows of its key that follow it, up to its deadline."""
    for at, (side, first) in enumerate(rows):
        if side == 0:
            yield first, [(s, row) for s, row in rows[at + 1:] if row.k == first.k and row.t - first.t <= within]
