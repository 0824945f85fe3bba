import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, onTestFinished, test } from 'vitest'
import { quorateIn, start } from '../testing/command.ts'
import { firstOfFreePorts } from '../testing/consecutive-ports.ts'

const eventually = { timeout: 60_000, interval: 100 }
const root = { authorization: `Basic ${btoa('root:change-me')}` }
const peerTls = 'quorate-data/peer-tls'
const certificates = `--ca ${peerTls}/ca.pem --cert ${peerTls}/node.pem --key ${peerTls}/node-key.pem`

/** A folder for a cluster of `up` with two nodes, and for a third node that tries to join it. */
async function prepare() {
  const folder = temporaryFolder()
  const port = await firstOfFreePorts(5)
  const [peerPort, otherPort] = [port + 2, port + 4]
  writeFileSync(join(folder, 'password'), 'change-me\n')
  const run = async (command: string) => {
    const { exitCode, stdout, stderr } = await quorateIn(folder, ...command.trim().split(' '))
    expect(exitCode, stderr).toBe(0)
    return stdout
  }
  onTestFinished(async () => void (await quorateIn(folder, 'down')))
  const send = (method: string, path: string, body: string, headers = {}) =>
    fetch(`http://127.0.0.1:${port}/${path}`, { method, body, headers })
  const startOther = (through: number, flags = '') => {
    const command = `node --protocol raft --data other --listen 127.0.0.1:${otherPort} --join 127.0.0.1:${through} ${flags}`
    const node = start(command.trim().split(' '), {}, folder)
    onTestFinished(async () => {
      node.process.kill('SIGKILL')
      await node.result
    })
    return node
  }
  const otherHas = (text: string) =>
    readdirSync(join(folder, 'other'), { withFileTypes: true })
      .filter((entry) => entry.isFile() && entry.name.startsWith('log'))
      .some(({ name }) => readFileSync(join(folder, 'other', name)).includes(text))
  return {
    folder,
    port,
    peerPort,
    run,
    startOther,
    otherHas,
    up: (flags = '') =>
      run(`up --detach --nodes 2 --port ${port} --peer-port ${peerPort} ${flags}`),
    putSecret: async () =>
      expect((await send('PUT', 'kv/payroll', 'top-secret', root)).status).toBe(200),
    addRoot: async () => {
      await send('POST', 'v3/auth/user/add', '{"name": "root", "password": "change-me"}')
      await send('POST', 'v3/auth/user/grant', '{"user": "root", "role": "root"}')
    },
    enable: async () => await (await send('POST', 'v3/auth/enable', '{}')).text(),
    expectJoinRefused: async () => {
      for (const through of [port, peerPort]) {
        const node = startOther(through)
        const ready = new Promise((resolve) => node.process.stdout?.once('data', resolve))
        expect(await Promise.race([node.result, ready])).toMatchObject({
          exitCode: 2,
          stderr: expect.stringMatching(/cannot join.*authentication is enabled.*peer-tls/),
        })
      }
      expect(otherHas('top-secret')).toBe(false)
    },
  }
}

test('with a root password, only a node with the private certificates can join', async () => {
  const { folder, port, run, up, putSecret, expectJoinRefused, startOther, otherHas } =
    await prepare()
  await up('--root-password-file password')
  await putSecret()
  await expectJoinRefused()
  const files = readdirSync(join(folder, peerTls))
  expect(files.map((file) => statSync(join(folder, peerTls, file)).mode & 0o777)).toEqual([
    0o600, 0o600, 0o600,
  ])

  startOther(port, `${certificates} --no-client-tls`)
  await expect.poll(() => run('members'), eventually).toMatch(/node-2 .* voter/)
  expect(otherHas('top-secret')).toBe(true)
})

test('authentication that is enabled later closes the peer ports, also in a folder without certificates', async () => {
  const { folder, run, up, addRoot, enable, putSecret, expectJoinRefused } = await prepare()
  await up()
  await addRoot()
  expect(await enable()).not.toContain('error')
  await putSecret()
  await expectJoinRefused()

  await run('down')
  rmSync(join(folder, peerTls), { recursive: true })
  await up()
  await expectJoinRefused()

  await run('down')
  await run('backup store.backup --from quorate-data')
  rmSync(join(folder, 'quorate-data'), { recursive: true })
  await run('restore store.backup --nodes 2 --data quorate-data')
  await up()
  await expectJoinRefused()
})

test('a member without TLS can join an open cluster, and authentication waits until it has TLS', async () => {
  const { port, run, up, addRoot, enable, putSecret, startOther } = await prepare()
  await up()
  const plain = startOther(port)
  await expect.poll(() => run('members'), eventually).toMatch(/node-2 .* voter/)
  await run('down')
  await up()
  await run('put greeting hello --timeout 60s')
  await addRoot()
  expect(await enable()).toMatch(/node 2 is connected without TLS/)

  plain.process.kill()
  await plain.result
  startOther(port, certificates)
  await run('put greeting hello --timeout 60s')
  expect(await enable()).not.toContain('error')
  await putSecret()
})
