# usage: ./dev oracle [--full [--part K/N]]
# compare the pattern engine with a naive matcher on all small cases and on random cases; --full: streams up to length 7 (hours); --part: run shard K of N
require build test
build "$preset" varpulis_oracle
exec "$(directory "$preset")/tests/oracle/varpulis_oracle" "$@"
