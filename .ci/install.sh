# shellcheck shell=bash
# Installs the programs that the stages need.

# What tests need: the Redis that they start is linked against OpenSSL 3, nodes are paused with kill, and pages are shown in
# a browser. The long tests of database mode start their own PostgreSQL, MariaDB and PgBouncer, and the Kubernetes tests create networks.
install_needs() {
  local packages=() as_root=()
  [ ! -x /sbin/ldconfig ] || /sbin/ldconfig -p | grep 'libssl\.so\.3' >/dev/null || packages+=(openssl)
  type -P kill >/dev/null || packages+=(procps)
  type -P ip >/dev/null || packages+=(iproute2)
  [ -n "$(type -P chromium chromium-browser google-chrome)" ] || packages+=(chromium)
  compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null || packages+=(postgresql)
  [ -x /usr/sbin/mariadbd ] || packages+=(mariadb-server-core mariadb-client-core)
  type -P mariadb-dump >/dev/null || packages+=(mariadb-client)
  [ -x /usr/sbin/pgbouncer ] || packages+=(pgbouncer)
  if [ "${#packages[@]}" -eq 0 ]; then
    return
  fi
  if [ "$(id -u)" -ne 0 ]; then
    if [ -z "${CI:-}" ]; then
      echo "Tests would be skipped without these packages, so install them first: ${packages[*]}" >&2
      return 1
    fi
    as_root=(sudo)
  fi
  "${as_root[@]}" apt-get update -qq
  "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${packages[@]}"
}

# Only unpacks the package, because installing it would start a Prometheus server. Without promtool, the alert tests are skipped.
unpack_promtool() {
  local directory="$PWD/target/prometheus"
  if ! command -v promtool >/dev/null; then
    mkdir -p "$directory"
    (cd "$directory" && apt-get download -qq prometheus && dpkg-deb -x prometheus_*.deb .) || echo "promtool is not available" >&2
    PATH="$PATH:$directory/usr/bin"
  fi
}

# install_from_conda DIRECTORY PACKAGE...: installs the packages in that directory below target.
install_from_conda() {
  if ! command -v micromamba >/dev/null; then
    echo "This stage needs micromamba to install ${*:2}" >&2
    return 1
  fi
  micromamba create -y -q -p "$PWD/target/$1" -c conda-forge "${@:2}" >&2
}

# Unpacks the MariaDB of a later Debian below target/mariadb, where its programs run with the libraries of that release.
unpack_mariadb() {
  local directory="$PWD/target/mariadb" release=trixie mirror package program libraries
  local options=(-qq -o "Dir::Etc::SourceList=$directory/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$directory/lists"
    -o "Dir::Cache=$directory/cache" -o Dir::State::status=/dev/null)
  rm -rf "$directory" && mkdir -p "$directory"/{lists,cache/archives}/partial || return
  # shellcheck disable=SC2016 # The format is that of apt.
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $release main" >"$directory/sources.list"
  apt-get "${options[@]}" update &&
    apt-get "${options[@]}" install --download-only --no-install-recommends mariadb-server-core mariadb-client || return
  for package in "$directory"/cache/archives/*.deb; do
    dpkg-deb -x "$package" "$directory/root" || return
  done
  libraries="$directory/root/usr/lib/$(uname -m)-linux-gnu"
  mkdir "$directory/bin"
  for program in sbin/mariadbd bin/mariadb bin/mariadb-dump bin/my_print_defaults bin/resolveip; do
    mv "$directory/root/usr/$program"{,.elf}
    printf '#!/bin/sh\nexec "%s" --library-path "%s" "%s" "$@"\n' "$libraries"/ld-linux-*.so.? "$libraries" \
      "$directory/root/usr/$program.elf" >"$directory/root/usr/$program"
    chmod +x "$directory/root/usr/$program"
    ln -s "$directory/root/usr/$program" "$directory/bin"
  done
  ln -s "$directory/root/usr/bin/mariadb-install-db" "$directory/bin"
}

# find_jdk VERSION: prints the home of that JDK, which it installs if there is none.
find_jdk() {
  local home
  for home in "${JAVA_HOME:-}" /usr/lib/jvm/* "$PWD/target/jdk-$1/lib/jvm"; do
    if [ -x "$home/bin/javac" ] && grep -qs "^JAVA_VERSION=\"$1[.\"]" "$home/release"; then
      echo "$home"
      return
    fi
  done
  install_from_conda "jdk-$1" "openjdk=$1" && echo "$PWD/target/jdk-$1/lib/jvm"
}
