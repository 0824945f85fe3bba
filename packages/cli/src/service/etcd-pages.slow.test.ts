import { spawnSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'
import { runInShell, shellBlocksOf } from '../testing/page-shell.ts'

const lacksPrograms = ['etcdctl', 'curl'].some((program) => spawnSync(program, ['--help']).error)
const longTest = test.runIf(process.env.QUORATE_LONG_TESTS)
const page = (name: string) => shellBlocksOf(`docs/service/${name}.md`).join('')

/** Runs it on a free port, with long timeouts. */
async function outputOf(script: string): Promise<string> {
  const longTimeouts = 'export ETCDCTL_DIAL_TIMEOUT=60s ETCDCTL_COMMAND_TIMEOUT=60s\n'
  return (await runInShell(longTimeouts + script.replaceAll(':2379', ':$QUORATE_PORT'))).join('\n')
}

describe.skipIf(lacksPrograms)('the pages run as printed (needs etcdctl and curl)', () => {
  test('users and roles; without TLS, only the health endpoint is served', async () => {
    const output = await outputOf(`${page('authentication')}
curl -s -u root:change-me http://127.0.0.1:2379/kv/shop/open
curl -s http://127.0.0.1:2379/health`)
    expect(output).toMatch(/\nOK\n.*permission denied.*\n.*TLS only.*\n{"health":"true"}$/)
  })

  longTest('a certificate names its user, and nobody gets in without one', async () => {
    const output = await outputOf(`echo secret > password
npx quorate certificates tls
npx quorate certificates foreign
npx quorate up --nodes 1 --certificates tls --client-cert-auth --root-password-file password --detach
ask() { curl -s --cacert tls/ca.pem https://127.0.0.1:2379/kv/a "$@" || echo refused; }
export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 ETCDCTL_CACERT=tls/ca.pem
export ETCDCTL_CERT=tls/client.pem ETCDCTL_KEY=tls/client-key.pem
ask --cert tls/client.pem --key tls/client-key.pem
etcdctl --user root:secret user add client --no-password
etcdctl --user root:secret user grant-role client root
etcdctl put a value
ask -u root:secret
ask --cert foreign/client.pem --key foreign/client-key.pem
ask --cert tls/client.pem --key tls/client-key.pem`)
    expect(output).toMatch(/permission denied.*\nOK\nrefused\nrefused\nvalue$/s)
  })

  longTest("etcd's API", async () => {
    expect(await outputOf(page('etcd'))).toMatch(
      /hello\nonly one at a time\n.*3\.6\..*compacted revision 5/s,
    )
  })

  longTest('HTTP', async () => {
    expect(await outputOf(page('http'))).toMatch(
      /hello{.*does not hold.*event: delete\nid: 3\n.*"revision":"4".*has_leader 1$/s,
    )
  })
})
