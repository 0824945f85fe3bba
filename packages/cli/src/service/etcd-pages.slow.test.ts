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
})
