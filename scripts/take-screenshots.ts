/**
 * Takes the manual's pictures of the HTML reports, the block explorer and a private network's node. Name pictures to
 * take only those.
 *
 *     npx node scripts/take-screenshots.ts [NAME...]
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { startRegtest } from '@quorate/bitcoin'
import { bootstrapNetwork } from '@quorate/bitcoin/network/bootstrap'
import { NetworkNode } from '@quorate/bitcoin/network-node'
import { mineAtOnce } from '../packages/bitcoin/src/testing/backdated-network.ts'
import { launchChromium } from '../packages/operating-system/src/testing/chromium.ts'

const root = join(import.meta.dirname, '..')

/** The part of a page between two of its headings or captions. */
interface Part {
  /** Default: the top of the page. */
  readonly from?: string
  readonly until: string
}

/** The commands are those that the guides print. The last one gets `--html`. */
const reports: Record<string, Part & { commands: string[] }> = {
  check: { commands: ['check paxos+accept-below-promise'], until: 'At the end' },
  sweep: {
    commands: [
      'sweep raft --for 5s --think-time 50ms --vary nodes=3,5,7 --vary network=lan,wan --runs 50',
    ],
    from: 'By nodes',
    until: '99th percentile',
  },
  incentives: {
    commands: ['new my-chain --chain', 'incentives ./my-chain.ts'],
    from: 'When does cheating pay',
    until: 'By income per time',
  },
  compare: {
    commands: ['compare raft --place 5 --clients-in Frankfurt=2,Dallas,Tokyo'],
    from: 'The placement',
    until: 'What a loss costs',
  },
  linearizable: { commands: ['linearizable reads-go-back.jsonl'], until: 'The same as a table' },
}

const named = process.argv.slice(2)
const isWanted = (name: string) => named.length === 0 || named.includes(name)

const folder = mkdtempSync(join(tmpdir(), 'quorate-screenshots-'))
const browser = await launchChromium()
try {
  writeFileSync(join(folder, 'reads-go-back.jsonl'), printedHistory())
  for (const [name, { commands, ...part }] of Object.entries(reports)) {
    if (!isWanted(name)) continue
    const report = `${name}.html`
    for (const command of commands.slice(0, -1)) quorate(command)
    quorate(`${commands.at(-1)} --html ${report}`)
    await take(name, pathToFileURL(join(folder, report)).href, part)
  }
  if (isWanted('explorer')) await takeExplorer()
  if (isWanted('network')) await takeNetwork()
} finally {
  await browser.close()
  rmSync(folder, { recursive: true })
}

function printedHistory(): string {
  const page = readFileSync(join(root, 'docs/test/histories.md'), 'utf8')
  return /reads-go-back.jsonl << END\n(.*?)^END/ms.exec(page)?.[1] ?? ''
}

/** Most of the commands find a violation, so their exit codes are not checked. */
function quorate(command: string): void {
  const words = [join(root, 'packages/cli/bin/quorate.js'), ...command.split(' ')]
  spawnSync(process.execPath, words, { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] })
}

async function takeExplorer(): Promise<void> {
  const node = await startRegtest({ seed: 1 })
  try {
    await node.faucet(node.faucetAddress, 50_000)
    await node.mine(3)
    await node.reorg(2)
    await take('explorer', node.url, { until: 'Mempool' })
  } finally {
    await node.stop()
  }
}

/** Bob's page, after alice has taken a payment back with a majority attack. */
async function takeNetwork(): Promise<void> {
  const initialNodes = ['alice', 'bob', 'carol'].map((name) => ({
    name,
    directory: join(folder, name),
  }))
  await bootstrapNetwork({ initialNodes })
  const nodes: NetworkNode[] = []
  const untilAll = async (holds: (node: NetworkNode) => unknown) => {
    while (!nodes.every(holds)) await setTimeout(50)
  }
  const mine = async ({ node }: NetworkNode, blocks: number) => {
    for (let i = 0; i < blocks; i += 1) mineAtOnce(node)
    await untilAll((other) => other.node.tip.id === node.tip.id)
  }
  const pay = async (payer: NetworkNode, payee: NetworkNode, coins: number) => {
    const { id } = await payer.pay(payee.address, coins * 100_000_000)
    await untilAll((node) => node.payment(id))
    return id
  }
  try {
    for (const { directory } of initialNodes) {
      const peers = nodes.map(({ peerAddress }) => peerAddress)
      nodes.push(await NetworkNode.start({ directory, join: peers, hashesPerSecond: 0 }))
    }
    const [alice, bob, carol] = nodes as [NetworkNode, NetworkNode, NetworkNode]
    await pay(bob, carol, 12)
    await mine(carol, 1)
    const payment = await pay(alice, bob, 5)
    await mine(carol, 1)
    await mine(bob, 1)
    alice.takeBack(payment)
    await mine(alice, 3)
    await mine(bob, 1)
    await pay(carol, bob, 2)
    bob.setHashRate(1_000)
    await take('network', bob.pageUrl, { until: 'Miners' })
  } finally {
    for (const node of nodes) await node.stop()
  }
}

async function take(name: string, url: string, { from, until }: Part): Promise<void> {
  const [width, margin] = [1000, 12]
  const page = await browser.newPage({ viewport: { width, height: 800 } })
  await page.goto(url)
  const topOf = async (text: string) => {
    const heading = page.locator('h2, figcaption', { hasText: new RegExp(`^${text}`) })
    return ((await heading.first().boundingBox())?.y ?? margin) - margin
  }
  const y = from === undefined ? 0 : await topOf(from)
  await page.screenshot({
    path: join(root, `docs/screenshots/${name}.webp`),
    quality: 85,
    fullPage: true,
    clip: { x: 0, y, width, height: (await topOf(until)) - y },
  })
  await page.close()
}
