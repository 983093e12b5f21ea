# SPDX-License-Identifier: MIT

"""Runs aiosmtpd on loopback until stdin ends. Prints its ports, and then each mail as Python decodes it, as lines of JSON."""

import asyncio
import email
import email.policy
import json
import ssl
import sys

from aiosmtpd.smtp import SMTP, AuthResult


class Handler:
    async def handle_DATA(self, server, session, envelope):
        mail = email.message_from_bytes(envelope.content, policy=email.policy.SMTPUTF8)
        print(json.dumps({
            "Recipients": envelope.rcpt_tos,
            "Headers": {name: str(value) for name, value in mail.items()},
            "Text": mail.get_content().replace("\r\n", "\n"),
            "ASCII": envelope.content.isascii(),
            "TLS": server.transport.get_extra_info("ssl_object") is not None,
        }), flush=True)
        return "250 OK"


def authenticate(server, session, envelope, mechanism, data):
    return AuthResult(success=(data.login, data.password) == (b"game", b"it's secret'"), handled=False)


async def main():
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    tls.load_cert_chain(sys.argv[1])
    login = {"authenticator": authenticate, "auth_required": True}
    starttls = {"tls_context": tls, "require_starttls": True, **login}
    loop, ports = asyncio.get_running_loop(), {}
    for name, options in {
        "starttls": {"enable_SMTPUTF8": True, **starttls},
        "login": {"auth_exclude_mechanism": ["PLAIN"], **starttls},
        "implicit": {"auth_require_tls": False, **login},
        "plain": {"auth_require_tls": False, "authenticator": authenticate},
    }.items():
        server = await loop.create_server(
            lambda options=options: SMTP(Handler(), hostname="mail.test", **options),
            "127.0.0.1", 0, ssl=tls if name == "implicit" else None)
        ports[name] = server.sockets[0].getsockname()[1]
    print(json.dumps(ports), flush=True)
    await loop.run_in_executor(None, sys.stdin.read)


asyncio.run(main())
