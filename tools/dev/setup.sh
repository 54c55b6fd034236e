# usage: ./dev setup [--services]
# install the distribution packages that development needs; --services: only the servers that ./dev services starts
case ${1:-} in
  --services)
    require services
    . tools/dev/shared/test_tools.sh
    kafka_server
    say "all servers are installed" ;;
  "")
    require build clients test lint bench clang tidy wheel next
    say "all packages are installed" ;;
  *) fail "unknown option '$1'. Hint: setup accepts --services" ;;
esac
