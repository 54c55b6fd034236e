# usage: ./dev demo
# install dependencies, then build and run the demo
say "1/3  packages"
require demo
say "2/3  build"
build demo varpulis
cp "$(program demo)" build/demo/varpulis
say "3/3  varpulis demo"
build/demo/varpulis demo "$@"
say "
Here \`varpulis\` is build/demo/varpulis, which runs VPL, SQL and Sigma rules on files and pipes.
Its commands are run, detect, check, whynot and demo.
To build the full program, which is faster and has the server and the connectors:
  ./dev build --release"
