"""A workload for Ceph: a set of numbers, each in a sector of its own of an RBD image."""
import itertools

import orrery
import rados
import rbd

SECTOR_BYTES, IMAGE_BYTES, OBJECTS = 512, 4 << 20, 8

cluster = rados.Rados(conffile="/etc/ceph/ceph.conf")
cluster.connect()
disk = rbd.Image(cluster.open_ioctx("rbd"), "disk")
sectors = itertools.count()


def add(image: rbd.Image, value: int) -> None:
    """Writes to the image's objects in turn, so that all OSDs get requests."""
    row, column = divmod(next(sectors), OBJECTS)
    if row * SECTOR_BYTES >= IMAGE_BYTES // OBJECTS:
        raise orrery.Refused("the image is full")
    image.write(value.to_bytes(SECTOR_BYTES, "little"), column * (IMAGE_BYTES // OBJECTS) + row * SECTOR_BYTES)
    image.flush()


def read_all(image: rbd.Image) -> list[int]:
    return [value for value in memoryview(image.read(0, IMAGE_BYTES)).cast("Q")[::SECTOR_BYTES // 8] if value]


# The image stays open through all faults, as the disk of a VM does.
orrery.run(connect=lambda server: disk, close=lambda image: None, add=add, list=read_all)
