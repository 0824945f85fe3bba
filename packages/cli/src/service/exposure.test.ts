import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseNodeOptions } from '@quorate/cluster/config/node-options'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { parse, parseAllDocuments } from 'yaml'
import { quorate } from '../testing/command.ts'
import { certificateFiles } from './certificate-files.ts'
import { checkListenSecurity } from './exposure.ts'

const deployed = (name: string) =>
  readFileSync(new URL(`../../../../deploy/${name}`, import.meta.url), 'utf8')
const checking = (flags: readonly string[]) => () => checkListenSecurity(parseNodeOptions(flags))

test('the flags for systemd and Kubernetes are accepted, but only with authentication', async () => {
  const secrets = temporaryFolder()
  await quorate('certificates', secrets)
  writeFileSync(join(secrets, 'root-password'), 'secret\n')
  const unit = /quorate node (.*?[^\\])\n/s.exec(deployed('quorate.service'))?.[1] ?? ''
  const pod = parseAllDocuments(deployed('kubernetes.yaml')).at(-1)?.toJS().spec.template.spec
  for (const words of [unit.split(/[\s\\]+/), pod.containers[0].args.slice(1) as string[]]) {
    const flags = words.map((word) =>
      word
        .replace(/\$.ID./, '0')
        .replace(/\$.NODES./, 'node-0:2380')
        .replace(/\$.CREDENTIALS_DIRECTORY.|\/secrets/, secrets),
    )
    expect(checking(flags)).not.toThrow()
    expect(checking(flags.slice(0, -1))).toThrow('anybody could write')
  }
})

test('the flags of the compose file need their --insecure, except on loopback', () => {
  const { entrypoint, command } = parse(deployed('compose.yaml'), { merge: true }).services[
    'node-2'
  ]
  expect(entrypoint.at(-1)).toBe('--insecure')
  const flags = [...entrypoint.slice(2, -1), ...command]
  expect(checking(flags)).toThrow('other machines can reach 0.0.0.0: use TLS')
  expect(checking([...flags, '--bind=::1'])).not.toThrow()
})

test('TLS for the peers alone does not protect a client port', async () => {
  const secrets = temporaryFolder()
  await quorate('certificates', secrets)
  const { ca, node, nodeKey } = certificateFiles(secrets)
  const flags = ['--protocol=raft', '--id=0', '--nodes=node-0:2380', '--data=.', '--client-port=1']
  flags.push('--ca', ca, '--cert', node, '--key', nodeKey, '--no-client-tls')
  expect(checking(flags)).toThrow('other machines can reach node-0: use TLS')
  expect(checking([...flags, '--client-cert-auth'])).toThrow('remove one of them')
  expect(
    checking([...flags.slice(0, -1), '--client-cert-auth', '--allow-plaintext-peers']),
  ).toThrow('anybody could join')
})

test('containers may reach the members of the compose file by their names', () => {
  const { services } = parse(deployed('compose.yaml'), { merge: true })
  const { entrypoint, command } = services['node-0']
  const { allowedHosts } = parseNodeOptions([...entrypoint.slice(2), ...command])
  expect(allowedHosts).toEqual(Object.keys(services))
})

test('Kubernetes starts all pods before one is ready', () => {
  const [service, , pods] = parseAllDocuments(deployed('kubernetes.yaml')).map((one) => one.toJS())
  expect(service.spec.publishNotReadyAddresses).toBe(true)
  expect(pods.spec.podManagementPolicy).toBe('Parallel')
})
