#!/usr/bin/env bash
# Makes Debian packages of the trees that `make deb` has installed.
#
# usage: packaging/make-deb.sh VERSION FOLDER      FOLDER/PACKAGE/usr/...; the packages go beside FOLDER
set -euo pipefail
umask 022
here=$(realpath "${BASH_SOURCE[0]%/*}")
version=$1
architecture=$(dpkg --print-architecture)
maintainer=$("$here/commit.sh" author)
[[ -z ${DEBEMAIL:-} ]] || maintainer="${DEBFULLNAME:-Orrery} <$DEBEMAIL>"
date=$("$here/commit.sh" date)
[[ $date != unknown ]] || date=now
SOURCE_DATE_EPOCH=$(date -d "$date" +%s)
export SOURCE_DATE_EPOCH

# A program that needs a library of no package makes dpkg-shlibdeps fail.
libraries_of() { # PROGRAM
    dpkg-shlibdeps -O "$1" | sed 's/^shlibs:Depends=//'
}

write_documents() { # PACKAGE
    local folder=$1/usr/share/doc/$1
    mkdir -p "$folder"
    rm -f "$folder/LICENSE"
    cat >"$folder/copyright" <<END
Format: https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/
Upstream-Name: Orrery

Files: *
Copyright: $(date -u -d "$date" +%Y) the authors of Orrery
License: Apache-2.0
 The text is in /usr/share/common-licenses/Apache-2.0.
Comment: The programs and the library contain xxHash, under these terms.
$(sed -n '/Copyright (C)/,/SUCH DAMAGE/{s/^ \*$/ ./; s/^ \*//; p; /SUCH DAMAGE/q}' /usr/include/xxhash.h)
 .
 The player for browsers contains parts of stb_image, wasi-libc and the DejaVu fonts.
 Their terms are in /usr/share/orrery/player.html, under "Licences".
END
    [[ ! -f $1/usr/share/orrery/simulator.html ]] || cat >>"$folder/copyright" <<END
 .
 The simulator for browsers also contains CodeMirror, parts of Emscripten, libcsv and further libraries.
 libcsv is under the LGPL, whose text is in /usr/share/common-licenses/LGPL-2.1.
 All terms, and the source of libcsv, are in /usr/share/orrery/simulator.html, under "About".
END
    gzip -9n >"$folder/changelog.gz" <<END
orrery ($version) unstable; urgency=medium

  * Built from commit $("$here/commit.sh" name).
  * /usr/share/doc/orrery/CHANGELOG.md has the changes and the upgrade steps.

 -- $maintainer  $(date -uR -d "$date")
END
    find "$1" -path '*/man1/*.1' -exec gzip -9n {} +
}

pack() { # PACKAGE SECTION DEPENDS SYNOPSIS TEXT
    write_documents "$1"
    find "$1" -path '*/bin/*' -type f -exec strip --remove-section=.comment --remove-section=.note {} +
    mkdir "$1/DEBIAN"
    (cd "$1" && find usr -type f -print0 | LC_ALL=C sort -z | xargs -0 md5sum >DEBIAN/md5sums)
    cat >"$1/DEBIAN/control" <<END
Package: $1
Source: orrery
Version: $version
Architecture: $architecture
Maintainer: $maintainer
Installed-Size: $(du -sk --apparent-size "$1/usr" | cut -f 1)
Depends: $3
Section: $2
Priority: optional
Description: $4
 Orrery models x86 hosts, Ethernet and an iSCSI SAN, and runs live migration,
 a failover cluster, shared volumes and replication on them, under faults.
 .
 $5
END
    chmod -R u+w,go-w,a+rX "$1"
    dpkg-deb --root-owner-group -Zgzip --build "$1" ..
}

cd "$2"
for program in orrery/usr/bin/orrery orrery-viz/usr/bin/orrery-viz; do
    if [[ -e $program && $(readelf --dynamic "$program") =~ \((RPATH|RUNPATH)\) ]]; then
        echo "${program##*/} looks for libraries in a folder of this machine; 'make gcc' installs a compiler that adds no such path" >&2
        exit 2
    fi
done
mkdir debian # dpkg-shlibdeps wants to find a source package
echo 'Source: orrery' >debian/control
mv orrery/usr/share/zsh/{site-functions,vendor-completions}
rm -r orrery/usr/share/orrery/scenarios/guests # source code; the program holds what is built from it
find orrery/usr/share/orrery/scenarios -name .gitignore -delete # Debian allows no files of version control
mkdir -p orrery/usr/share/lintian/overrides
cat >orrery/usr/share/lintian/overrides/orrery <<'END'
# These scripts run in guests.
orrery: unusual-interpreter /sbin/busybox [usr/share/orrery/linux/init]
orrery: python3-script-but-no-python3-dep * [usr/share/orrery/scenarios/software/etcd-template/*]
orrery: python3-script-but-no-python3-dep * [usr/share/orrery/scenarios/templates/*]
# It reads the database of a guest's image, not that of this system.
orrery: uses-dpkg-database-directly [usr/bin/orrery]
END
multiarch=$(dpkg-architecture -qDEB_HOST_MULTIARCH)
mkdir "orrery/usr/lib/$multiarch"
mv orrery/usr/lib/wireshark "orrery/usr/lib/$multiarch" # Debian's Wireshark loads plugins from there.
libraries=liborrery-dev/usr/lib/$multiarch
mkdir "$libraries"
mv liborrery-dev/usr/lib/{liborrery.a,pkgconfig} "$libraries"
sed -i '/^prefix=/s,$,/..,' "$libraries/pkgconfig/orrery.pc"
needed=$(libraries_of orrery/usr/bin/orrery)
pack orrery admin "$needed" \
    'deterministic simulator of a virtualization cluster' \
    'This package has the command, its scenarios, manual and Wireshark dissector.'
pack liborrery-dev libdevel "orrery (= $version), libyaml-dev, libjansson-dev, libpcap-dev, libuv1-dev, libmd-dev, libb2-dev, libcsv-dev, libminizip-dev, libexpat1-dev, zlib1g-dev" \
    'simulator of a virtualization cluster - library' \
    'This package has what is needed to run other node software in the simulator.'
if [[ -d orrery-viz ]]; then
    needed=$(libraries_of orrery-viz/usr/bin/orrery-viz)
    pack orrery-viz admin "orrery (= $version), fonts-dejavu-core, $needed" \
        'simulator of a virtualization cluster - window' \
        'This package shows a run in a window, or paints it as pictures.'
fi
