import { describe, expect, test } from 'vitest'
import { shellBlocksOf } from '../testing/page-shell.ts'
import { lacksPrograms, outputOf } from './testing/etcd-pages.ts'

describe.skipIf(lacksPrograms)('the pages run as printed (needs etcdctl and curl)', () => {
  test('users and roles; without TLS, only the health endpoint is served', async () => {
    const output =
      await outputOf(`${shellBlocksOf('docs/run/secure.md', 'Users and roles').join('')}
curl -s -u root:change-me http://127.0.0.1:2379/kv/shop/open
curl -s http://127.0.0.1:2379/health`)
    expect(output).toMatch(/\nOK\n.*permission denied.*\n.*TLS only.*\n{"health":"true"}$/)
  })

  test('a certificate names its user, and nobody gets in without one', async () => {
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

  test("the page on etcd's API writes and locks, and the runbook compacts", async () => {
    const script =
      shellBlocksOf('docs/reference/etcd.md', '').join('') +
      shellBlocksOf('docs/run/operate.md', 'The store is full').join('')
    expect(await outputOf(script)).toMatch(
      /hello\nonly one at a time\n.*3\.6\..*compacted revision 5/s,
    )
  })

  test('the sections on HTTP write, watch and read the metrics', async () => {
    const sections = ['HTTP', 'Health and metrics'].map((heading) =>
      shellBlocksOf('docs/reference/etcd.md', heading).join(''),
    )
    expect(await outputOf(`npx quorate up --detach\n${sections.join('')}`)).toMatch(
      /hello{.*does not hold.*event: delete\nid: 3\n.*"revision":"4".*has_leader 1$/s,
    )
  })
})
