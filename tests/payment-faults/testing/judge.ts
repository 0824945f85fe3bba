/** Runs a paying node with one fault of its disk, restarts it, and compares what it has with what it has said. */

import { execFileSync } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Answer, type MempoolPayment, PayingNode } from './paying-node.ts'
import { cutPower, lengthsIn } from './power-cut.ts'
import { genesisBlock, WatchingPeer } from './watching-peer.ts'
import type { Block } from './wire.ts'

export const faultKinds = ['once', 'full', 'kill', 'power cut'] as const
export type FaultKind = (typeof faultKinds)[number]

export interface Verdict {
  /** The call that failed and its file. Undefined if the node made fewer calls. */
  readonly fault: string | undefined
  readonly violations: readonly string[]
}

/** What the node answered before its restart. A payment is known by its amount. */
interface Answers {
  readonly payments: ReadonlyMap<number, Answer>
  readonly addresses: readonly string[]
  readonly exit: number | string
  readonly log: string
}

const payee = 'bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt080'
/** The private key of `payee`, which is the number 1. */
const importedDescriptor = 'wpkh(cMahea7zqjxrtgAbB7LSGbcQUr1uX1ojuat9jZodMN87JcbXMTcA)'
const formAmounts = [1, 3]
const rpcAmount = 2
const rewards = 10

const formOf = (amount: number) => ({ key: `form-${amount}`, to: payee, amount: String(amount) })

export class Judge {
  readonly #launcher: readonly string[]
  readonly #folder: string
  #chain: readonly Block[] = [genesisBlock()]
  #address = ''

  /**
   * Makes the directory of a node that has coins and a second wallet. Each case starts from a copy.
   * @param launcher the arguments with which Node.js runs `quorate`
   */
  static async prepare(launcher: readonly string[], folder: string): Promise<Judge> {
    const judge = new Judge(launcher, realpathSync(folder))
    const source = join(import.meta.dirname, 'disk-faults.c')
    execFileSync('cc', ['-shared', '-fPIC', '-o', judge.#library, source])
    const peer = await WatchingPeer.open(judge.#chain)
    const node = await judge.#start(judge.#template, peer)
    try {
      const own = await node.ask<{ scriptPubKey: string }>('', 'validateaddress', node.address)
      for (let i = 0; i < rewards; i += 1) peer.mine(Buffer.from(own.scriptPubKey, 'hex'))
      await node.reach(peer.height)
      while (!node.log.includes('Verified the chain')) await sleep(10)
      await node.ask('', 'createwallet', 'shop')
    } finally {
      await node.stop('SIGINT')
      peer.close()
    }
    judge.#chain = peer.chain
    judge.#address = node.address
    return judge
  }

  private constructor(launcher: readonly string[], folder: string) {
    this.#launcher = launcher
    this.#folder = folder
  }

  /**
   * @param number of the write or sync that fails, counted from the node's start
   * @param file the only file whose writes and syncs count (default: all files)
   */
  async run(kind: FaultKind, number: number, file = ''): Promise<Verdict> {
    const folder = mkdtempSync(join(this.#folder, 'case-'))
    const [directory, journalPath] = [join(folder, 'node'), join(folder, 'journal')]
    cpSync(this.#template, directory, { recursive: true })
    writeFileSync(journalPath, '')
    const lengths = lengthsIn(directory)
    const peer = await WatchingPeer.open(this.#chain)
    try {
      const faulty = await this.#start(directory, peer, {
        LD_PRELOAD: this.#library,
        FAULT_PATH: join(directory, file),
        FAULT_NUMBER: String(number),
        FAULT_KIND: kind === 'power cut' ? 'kill' : kind,
        FAULT_JOURNAL: journalPath,
      })
      const answers = await useNode(faulty, peer)
      const journal = readFileSync(journalPath, 'utf8')
      if (kind === 'power cut') cutPower(directory, lengths, journal)
      const announced = [...peer.announced]
      const restarted = await this.#start(directory, peer)
      const violations = restarted.isRunning
        ? await this.#check(restarted, peer, answers, announced)
        : [`the node does not start again: ${restarted.log}`]
      const fault = /^fault (.*)$/m.exec(journal)?.[1]?.replace(directory, '.')
      return { fault, violations: [...checkEnd(answers), ...violations] }
    } finally {
      peer.close()
    }
  }

  get #library(): string {
    return join(this.#folder, 'disk-faults.so')
  }

  get #template(): string {
    return join(this.#folder, 'template')
  }

  #start(directory: string, peer: WatchingPeer, env = {}): Promise<PayingNode> {
    const flags = ['--join', peer.address, '--data', directory, '--hashes-per-second', '0']
    const ports = ['--port', '0', '--peer-port', '0']
    return PayingNode.start([...this.#launcher, 'bitcoin', ...flags, ...ports, '--json'], env)
  }

  async #check(
    node: PayingNode,
    peer: WatchingPeer,
    answers: Answers,
    announced: readonly string[],
  ): Promise<string[]> {
    try {
      await node.reach(peer.height)
      const violations = checkPayments(await node.mempool(), answers, announced)
      for (const amount of formAmounts) await node.postForm(formOf(amount))
      const afterRetry = await node.mempool()
      for (const amount of formAmounts) {
        const count = countOf(amount, afterRetry)
        if (count !== 1) violations.push(`after a retry, payment ${amount} exists ${count} times`)
      }
      if (node.address !== this.#address) violations.push('the node has another address')
      for (const address of answers.addresses) {
        const info = await node.ask<{ ismine: boolean }>('shop', 'getaddressinfo', address)
        if (!info.ismine) violations.push(`the key of ${address} is lost`)
      }
      return violations
    } finally {
      await node.stop('SIGKILL')
    }
  }
}

async function useNode(node: PayingNode, peer: WatchingPeer): Promise<Answers> {
  const [first, second] = formAmounts as [number, number]
  const payments = new Map<number, Answer>()
  const addresses: string[] = []
  await node.reach(peer.height)
  payments.set(first, await node.postForm(formOf(first)))
  const issued = await node.call<string>('shop', 'getnewaddress')
  if (issued.outcome === 'done') addresses.push(issued.result)
  payments.set(rpcAmount, await node.call('', 'sendtoaddress', payee, rpcAmount))
  if (await importKey(node)) addresses.push(payee)
  peer.mine(Buffer.of(0x51))
  await node.reach(peer.height)
  // A user who gets an error presses Pay again.
  const attempt = await node.postForm(formOf(second))
  const retry = await node.postForm(formOf(second))
  payments.set(second, attempt.outcome === 'refused' ? retry : attempt)
  return { payments, addresses, exit: await node.stop('SIGINT'), log: node.log }
}

async function importKey(node: PayingNode): Promise<boolean> {
  const info = await node.call<{ checksum: string }>('', 'getdescriptorinfo', importedDescriptor)
  if (info.outcome !== 'done') return false
  const request = { desc: `${importedDescriptor}#${info.result.checksum}`, timestamp: 'now' }
  const imported = await node.call<[{ success: boolean }]>('shop', 'importdescriptors', [request])
  return imported.outcome === 'done' && imported.result[0].success
}

function checkPayments(
  mempool: readonly MempoolPayment[],
  { payments }: Answers,
  announced: readonly string[],
): string[] {
  const allowedCounts = { done: [1], refused: [0], unknown: [0, 1] }
  const violations: string[] = []
  for (const [amount, { outcome }] of payments) {
    const count = countOf(amount, mempool)
    if (!allowedCounts[outcome].includes(count))
      violations.push(`payment ${amount} was ${outcome}, but exists ${count} times`)
  }
  const kept = mempool.flatMap(({ txid, hash }) => [txid, hash])
  if (announced.some((id) => !kept.includes(id)))
    violations.push('the peer has heard of a payment that the node has lost')
  return violations
}

function checkEnd({ payments, exit, log }: Answers): string[] {
  const violations: string[] = []
  // Our SIGINT can reach a node that has said why it stops and is exiting. Node.js has removed its handlers by then.
  const wasExiting = exit === 'SIGINT' && /^quorate: /m.test(log)
  if (!(wasExiting || [0, 2, 'SIGKILL'].includes(exit)) || /^\s+at /m.test(log))
    violations.push(`the node ended with ${exit}, and not with one line: ${log}`)
  if (exit === 0 && [...payments.values()].some(({ outcome }) => outcome === 'unknown'))
    violations.push('the outcome of a payment was unknown, but the node did not stop')
  return violations
}

function countOf(amount: number, mempool: readonly MempoolPayment[]): number {
  const outputs = mempool.flatMap(({ vout }) => vout)
  return outputs.filter((one) => one.value === amount && one.scriptPubKey.address === payee).length
}
