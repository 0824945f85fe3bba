import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { runInShell, shellBlocksOf } from '../testing/page-shell.ts'

const hasPrograms =
  /^etcd Version: 3\.6.*\nGit SHA/.test(`${spawnSync('etcd', ['--version']).stdout}`) &&
  ['etcdctl', 'curl'].every((program) => !spawnSync(program, ['--help']).error)

/** The page's commands as if they were installed, and a trap that stops the server if one of them fails. */
const prelude = String.raw`mkdir bin
printf '#!/bin/sh\nexec "$NODE" "$LAUNCHER" "$@"\n' > bin/quorate
printf '#!/bin/sh\nexec quorate etcd "$@"\n' > bin/quorate-etcd
chmod +x bin/*
PATH=$PWD/bin:$PATH
trap 'kill $server 2> /dev/null || true' EXIT
`

/** Delays both servers beyond etcdctl's default timeout of 5 seconds, as a busy machine may. */
const lateServers = String.raw`printf '#!/bin/sh\nsleep 6\nexec "%s" "$@"\n' "$(command -v etcd)" > bin/etcd
printf '#!/bin/sh\nsleep 6\nexec quorate etcd "$@"\n' > bin/quorate-etcd
chmod +x bin/*
`

test.runIf(hasPrograms).for([
  ['runs as printed', prelude],
  ['waits for servers that start late', prelude + lateServers],
] as const)(
  'the section on moving from etcd %s (needs etcd 3.6, etcdctl and curl)',
  async ([, setup]) => {
    const script = shellBlocksOf('docs/reference/etcd.md', 'Move from etcd')
      .join('')
      .replaceAll(/:(2379|2380|2381)/g, (_, port) => `:$((QUORATE_PORT + ${port - 2379}))`)
    expect((await runInShell(setup + script)).join('\n')).toMatch(
      /Restored.*\ngreeting\nhello\n.*, started, a, http.*\netcd_server_has_leader 1\n.*Restored/s,
    )
  },
)
