"""Makes the TLS certificates of stand_in.py (RFC 5280, with ECDSA on the curve P-256).

They protect nothing: the private key and each nonce are 1, so no point of the curve has to be computed.
A guest trusts the authority only until its preparation ends.
"""

from __future__ import annotations

import binascii
import hashlib

BASE_X = 0x6B17D1F2E12C4247F8BCE6E563A440F277037D812DEB33A0F4A13945D898C296
BASE_Y = 0x4FE342E2FE1A7F9B8EE7EB4A7C0F9E162BCE33576B315ECECBB6406837BF51F5
ORDER = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551
AUTHORITY = "Orrery preparation"

# Tags of DER. FIELD and WRAPPED_FIELD get a field's number added.
INTEGER, BITS, OCTETS, OID, UTF8, UTC_TIME, LONG_TIME, SEQUENCE, SET = 2, 3, 4, 6, 12, 23, 24, 48, 49
FIELD, WRAPPED_FIELD = 0x80, 0xA0
TRUE = b"\x01\x01\xff"
# The last number of each extension's identifier, which begins with 2.5.29.
KEY_ID, KEY_USAGE, OTHER_NAMES, CONSTRAINTS, AUTHORITY_KEY_ID = 14, 15, 17, 19, 35


def der(tag: int, *parts: bytes) -> bytes:
    body = b"".join(parts)
    if len(body) < 0x80:
        return bytes([tag, len(body)]) + body
    length = len(body).to_bytes(2, "big").lstrip(b"\0")
    return bytes([tag, 0x80 + len(length)]) + length + body


CURVE = der(OID, bytes.fromhex("2a8648ce3d030107"))
KEY_ALGORITHM = der(SEQUENCE, der(OID, bytes.fromhex("2a8648ce3d0201")), CURVE)
ECDSA_WITH_SHA256 = der(SEQUENCE, der(OID, bytes.fromhex("2a8648ce3d040302")))
COMMON_NAME = der(OID, bytes.fromhex("550403"))
PUBLIC_KEY = der(BITS, b"\0\4", BASE_X.to_bytes(32, "big"), BASE_Y.to_bytes(32, "big"))


def integer(value: int) -> bytes:
    return der(INTEGER, value.to_bytes(value.bit_length() // 8 + 1, "big"))


def name(text: str) -> bytes:
    return der(SEQUENCE, der(SET, der(SEQUENCE, COMMON_NAME, der(UTF8, text[:64].encode()))))


def extension(number: int, value: bytes, is_critical: bool = False) -> bytes:
    return der(SEQUENCE, der(OID, bytes([0x55, 0x1D, number])), TRUE if is_critical else b"", der(OCTETS, value))


def pem(label: str, data: bytes) -> str:
    lines = "".join(binascii.b2a_base64(data[at : at + 48]).decode() for at in range(0, len(data), 48))
    return f"-----BEGIN {label}-----\n{lines}-----END {label}-----\n"


def certificate(subject: str, *extensions: bytes) -> str:
    signed = der(
        SEQUENCE,
        der(WRAPPED_FIELD, integer(2)),  # Version 3.
        integer(binascii.crc32(subject.encode()) + 1),
        ECDSA_WITH_SHA256,
        name(AUTHORITY),
        der(SEQUENCE, der(UTC_TIME, b"700102000000Z"), der(LONG_TIME, b"99991231235959Z")),
        name(subject),
        der(SEQUENCE, KEY_ALGORITHM, PUBLIC_KEY),
        der(WRAPPED_FIELD + 3, der(SEQUENCE, *extensions)),
    )
    digest = int.from_bytes(hashlib.sha256(signed).digest(), "big")
    signature = der(SEQUENCE, integer(BASE_X), integer((digest + BASE_X) % ORDER))
    return pem("CERTIFICATE", der(SEQUENCE, signed, ECDSA_WITH_SHA256, der(BITS, b"\0", signature)))


def authority() -> str:
    signs_certificates = der(BITS, b"\2\4")
    return certificate(
        AUTHORITY,
        extension(CONSTRAINTS, der(SEQUENCE, TRUE), is_critical=True),
        extension(KEY_USAGE, signs_certificates, is_critical=True),
        extension(KEY_ID, der(OCTETS, AUTHORITY.encode())),
    )


def server(host: str) -> str:
    """Returns the private key and the certificate for a name or an IPv4 address."""
    is_address = host.replace(".", "").isdigit()
    other_name = der(FIELD + 7, bytes(map(int, host.split(".")))) if is_address else der(FIELD + 2, host.encode())
    key = der(SEQUENCE, integer(1), der(OCTETS, bytes(31), b"\1"), der(WRAPPED_FIELD, CURVE))
    return pem("EC PRIVATE KEY", key) + certificate(
        host,
        extension(OTHER_NAMES, der(SEQUENCE, other_name)),
        extension(AUTHORITY_KEY_ID, der(SEQUENCE, der(FIELD, AUTHORITY.encode()))),
    )
