import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from '@quorate/cluster'
import { freePorts } from '@quorate/operating-system/free-ports'
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { quorateIn, type Result, start, withoutProgress } from '../testing/command.ts'
import { firstOfFreePorts } from '../testing/consecutive-ports.ts'

const examples = join(import.meta.dirname, '../../../../examples/chains')
const eventually = { timeout: 120_000, interval: 100 }

/** Starts a cluster in a new folder, which has copies of two example chains. */
async function startCluster(words: string, nodes: number) {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-submit-'))
  for (const file of ['heaviest.ts', 'clique.ts'])
    copyFileSync(join(examples, file), join(folder, file))
  const port = await firstOfFreePorts(nodes)
  const run = (command: string) => quorateIn(folder, ...command.split(' '))
  const up = await run(`up ${words} --nodes ${nodes} --port ${port} --detach --no-restart`)
  expect(up.exitCode, up.stderr).toBe(0)
  const page = (path: string, node = 0) => fetch(`http://127.0.0.1:${port + node}${path}`)
  return {
    folder,
    port,
    announcement: up.stdout,
    run,
    page,
    metric: async (name: string, node = 0) => {
      const text = await (await page('/metrics', node)).text()
      return Number(new RegExp(`^${name} (.*)$`, 'm').exec(text)?.[1])
    },
    stop: async () => {
      await run('down')
      rmSync(folder, { recursive: true })
    },
  }
}

async function clusterForTest(words: string, nodes: number) {
  const cluster = await startCluster(words, nodes)
  onTestFinished(cluster.stop)
  return cluster
}

function expectOneLine(
  { exitCode, stdout, stderr }: Result,
  code: number,
  reason: string | RegExp,
) {
  expect(withoutProgress(stderr).trimEnd().split('\n')).toEqual([expect.stringMatching(reason)])
  expect({ exitCode, stdout }).toEqual({ exitCode: code, stdout: '' })
}

describe('a mined chain', () => {
  let chain: Awaited<ReturnType<typeof startCluster>>

  beforeAll(async () => {
    chain = await startCluster('./heaviest.ts --param intervalMs=300', 3)
    return chain.stop
  })

  test('includes a transaction, finalises it, and gives the same receipt for the same bytes', async () => {
    expect(chain.announcement).toContain('quorate submit hello')
    expect((await chain.run('submit hello')).stdout).toMatch(
      /^Included at height \d+, in block [0-9a-f]+\.\nThe block is (not )?final/,
    )
    const receipt = JSON.parse((await chain.run('submit hello --await final --json')).stdout)
    expect(receipt).toEqual({
      block: { id: expect.stringMatching(/^[0-9a-f]+$/), height: expect.any(Number) },
      isFinal: true,
    })
    const again = start(['submit', '--await', 'final', '--port', `${chain.port + 2}`])
    again.process.stdin?.end('hello')
    expect((await again.result).stdout).toBe(
      `Included at height ${receipt.block.height}, in block ${receipt.block.id}.\nThe block is final.\n`,
    )
  })

  test.each([
    ['submit ', 'the transaction is empty'],
    ['submit a --await soon', 'included, final'],
    [`submit ${'a'.repeat(1_001)}`, '1001 bytes is too large: the limit is 1000 bytes'],
    ['get a', 'is a chain, and has no key-value store: quorate submit'],
  ])('refuses bad input in one line (%#)', async (command, reason) => {
    expectOneLine(await chain.run(command), 2, reason)
  })

  test('serves its status, metrics and health over HTTP', async () => {
    await expect
      .poll(() => chain.metric('quorate_chain_finalised_height'), eventually)
      .toBeGreaterThan(0)
    expect(await chain.metric('quorate_chain_height')).toBeGreaterThan(5)
    expect(await chain.metric('quorate_peers_connected')).toBe(2)
    const block = { id: expect.any(String), height: expect.any(Number) }
    expect(await (await chain.page('/status')).json()).toMatchObject({
      chain: { head: block, finalised: block },
    })
    expect(await (await chain.page('/health')).json()).toEqual({ health: 'true' })
    expect(await (await chain.page('/')).text()).toContain('see /status, /health and /metrics')
    expect(await (await chain.page('/kv/a')).text()).toContain('is a chain')
  })

  test('tells a node that joins at a client port that its members are fixed', async () => {
    const [peerPort] = await freePorts(1)
    const { stderr } = await chain.run(
      `node --protocol ./heaviest.ts --join 127.0.0.1:${chain.port} --listen 127.0.0.1:${peerPort} --data joining`,
    )
    expect(stderr).toContain('the members of this cluster are fixed')
  })

  test('goes on with another node if the one that has the transaction dies', async () => {
    const endpoints = [0, 1, 2].map((node) => `127.0.0.1:${chain.port + node}`)
    const signal = (node: number, name: NodeJS.Signals) =>
      process.kill(
        Number(readFileSync(join(chain.folder, `quorate-data/node-${node}.pid`), 'utf8')),
        name,
      )
    const client = connect({ endpoints })
    onTestFinished(() => client.close())
    // While the others are paused, the client can only talk to node 0.
    for (const node of [1, 2]) signal(node, 'SIGSTOP')
    let onProgress = () => {}
    const accepted = new Promise<void>((resolve) => {
      onProgress = resolve
    })
    const submitted = client.submit('survivor', { awaits: 'final', onProgress })
    await Promise.race([accepted, submitted])
    signal(0, 'SIGKILL')
    for (const node of [1, 2]) signal(node, 'SIGCONT')
    const receipt = await submitted
    expect(receipt.isFinal).toBe(true)
    expect(await client.submit('survivor')).toEqual(receipt)
  })
})

test('a signed chain without finality includes a transaction, and refuses to wait for more', async () => {
  const { run } = await clusterForTest('./clique.ts --param intervalMs=200', 1)
  expectOneLine(await run('submit a --await final'), 2, 'no block of clique is ever final')
  expect((await run('submit a')).stdout).toContain('The block is not final')
})

test('a timeout says that the transaction may still be included, and progress comes before it', async () => {
  const { run, metric } = await clusterForTest('./clique.ts --param intervalMs=3600000', 1)
  const result = await run('submit a --timeout 3s')
  expectOneLine(result, 3, 'may still be included: submit the same transaction again')
  expect(result.stderr).toMatch(/^after \d+ s: waiting for /)
  expect(await metric('quorate_chain_mempool_transactions')).toBe(1)
})

test('a Byzantine store refuses a transaction, and serves its status and metrics', async () => {
  const { run, page, metric } = await clusterForTest('pbft', 4)
  expectOneLine(await run('submit a'), 2, 'this cluster is a key-value store')
  expect(await (await page('/status')).json()).toMatchObject({ revision: 1 })
  expect(await metric('etcd_debugging_mvcc_current_revision')).toBe(1)
})
