/** Reads the sandbox's sentences as a reader would, and checks each against a run. An unknown sentence counts as false. */

import type { SecretBranch } from '@quorate/protocols/nakamoto/checks/attacks/secret-branch'
import type { Pbft } from '@quorate/protocols/pbft/pbft'
import type { Raft } from '@quorate/protocols/raft/raft'
import type { JudgedRun } from './judged-run.ts'
import type { Payee } from './plain-replay.ts'

type Claim = readonly [RegExp, (run: JudgedRun, ...parts: string[]) => boolean]

export const withoutMarkup = (text: string) => text.replace(/\*\*|\{\w+:|\}/g, '')

const payeeNamed = (name: string) => name[0] as Payee

function nodesNamed(run: JudgedRun, text: string): number[] {
  const running = [...run.running]
  if (text === 'at every running node') return running
  if (text === 'at every running node but the stranger') return running.filter((id) => id !== 5)
  if (text === 'on the left') return running.filter((id) => id < 3)
  if (text === 'on the right') return running.filter((id) => id >= 3)
  return (text.match(/Sam|stranger|\d/g) ?? ['none']).map(
    (word) => ({ Sam: 0, stranger: 5 })[word] ?? Number(word),
  )
}

/** Whether the text is this duration, rounded to the text's last unit. */
function isDuration(text: string, micros: number): boolean {
  let [seconds, unit] = [0, 0]
  for (const [, count, name = ''] of text.matchAll(/([\d.]+) (hour|minute|second)/g)) {
    unit = { hour: 3600, minute: 60 }[name] ?? 1
    seconds += Number(count) * unit
  }
  return Math.abs(seconds - micros / 1e6) <= (seconds < 10 ? 0.1 : Math.min(unit, 60)) / 2 + 1e-9
}

function hasWaited({ replay, sentMicros }: JudgedRun, name: string, duration: string): boolean {
  const payee = payeeNamed(name)
  return isDuration(duration, Number(replay.finalMicros.get(payee)) - Number(sentMicros.get(payee)))
}

function hasStatuses(run: JudgedRun, name: string, clauses: string): boolean {
  const said = new Map<number, string>()
  for (const part of clauses.split(', and ')) {
    const [status = '', ...location] = part
      .replace('on Sam’s secret branch', 'secret at Sam’s node')
      .split(' ')
    for (const id of nodesNamed(run, location.join(' '))) said.set(id, status)
  }
  return [...run.running, ...said.keys()].every(
    (id) => run.running.has(id) && run.statusesOf(payeeNamed(name), id).includes(said.get(id)),
  )
}

function isLeader(run: JudgedRun, name: string): boolean {
  const leaderOf = (id: number) =>
    run.protocol === 'raft' ? run.node<Raft>(id).leader : run.node<Pbft>(id).view % 5
  const [leader] = nodesNamed(run, name)
  return [...run.running].filter((id) => id !== 5 && leaderOf(id) === leader).length >= run.quorum
}

function hasBranches(
  run: JudgedRun,
  name: string,
  secretLength: string,
  publicLength: string,
): boolean {
  const sam = run.node<SecretBranch>(0)
  const isSecret = (block: string) =>
    [...run.running].every((id) => !run.node<SecretBranch>(id).isKnown(block))
  if (run.secretPayee !== payeeNamed(name)) return false
  let [entry, length] = [sam.secretTip, 0]
  for (; entry.parent && !sam.activeChain.includes(entry.id); length += 1) entry = entry.parent
  return (
    run.replay.samsBlocks.every(isSecret) &&
    length === Number(secretLength) &&
    sam.activeChain.length - 1 - entry.height === Number(publicLength)
  )
}

function hasShare({ network, running, protocol }: JudgedRun, percent: string): boolean {
  const rates = network.simulator.options.hashesPerSecond
  const total = [...running].reduce((sum, id) => sum + Number(rates[id]), 0)
  return (
    protocol === 'nakamoto' && Math.abs((100 * Number(rates[5])) / total - Number(percent)) < 0.51
  )
}

const isRefused = (run: JudgedRun) => run.protocol !== 'nakamoto' && run.hasStrangerReachedMember

const isAnywhere = (run: JudgedRun, status: string, payees: readonly Payee[] = ['A', 'B']) =>
  [...run.running].some((id) => payees.some((payee) => run.statusesOf(payee, id).includes(status)))

const isReverted = (run: JudgedRun, name: string) => run.replay.droppedFinal.has(payeeNamed(name))

const isPending = (run: JudgedRun) => isAnywhere(run, 'pending')

const samLeadsUnpaidNode = (run: JudgedRun, nodes: readonly number[]) =>
  run.bank === 'working' &&
  isLeader(run, 'Sam') &&
  nodes.some((id) => run.running.has(id) && !run.replay.ledgerOf(run.node(id)).paid)

/** Unless the sentence speaks only of honest nodes, it must be true of Sam's node too. */
function areFinal(run: JudgedRun, expected: string, onlyHonest: string): boolean {
  const shown = onlyHonest
    ? []
    : (['A', 'B'] as const).filter((payee) => isAnywhere(run, 'final', [payee]))
  return [...new Set([...run.replay.finalMicros.keys(), ...shown])].join() === expected
}

export const claims: readonly Claim[] = [
  [
    /The network is cut, so the two sides cannot hear each other/,
    (run) => !run.network.simulator.network.connected(2, 3),
  ],
  [/The network is whole again/, (run) => run.network.simulator.network.connected(2, 3)],
  [/You waited (.*)/, (run, duration) => isDuration(duration, run.stepMicros)],
  [
    /(Node \d|Sam’s node|The stranger) is (on|off)/,
    (run, name, state) =>
      nodesNamed(run, name).every((id) => (run.node(id) ? 'on' : 'off') === state),
  ],
  [
    /Sam’s node has not lied yet: it must be the leader, and reach a member on the right that has no payment in its log/,
    (run) =>
      run.protocol === 'raft' && !run.hasSamLied && (run.isCut || !samLeadsUnpaidNode(run, [3, 4])),
  ],
  [
    /Sam’s node has not lied yet: it must be the leader while Sam still has his \$100/,
    (run) => run.protocol === 'pbft' && !run.hasSamLied && !samLeadsUnpaidNode(run, [0]),
  ],
  [
    /As the leader, Sam’s node lied: it sent Ann’s payment to one side, and Ben’s payment to the other/,
    (run) => run.hasSamLied,
  ],
  [/What Sam’s own node says does not count, because it cheats/, (run) => !run.replay.isSamHonest],
  [
    /The left side still works, but the right side waits, because it has no majority/,
    (run) => run.protocol === 'raft' && run.isCut && run.bank === 'working',
  ],
  [
    /Sam is mining a secret branch that pays (Ann|Ben): it has (\d+) blocks?, and the public branch has (\d+)/,
    hasBranches,
  ],
  [/Sam has published his secret branch/, (run) => run.hasSamPublished],
  [/(.*) is the leader now/, isLeader],
  [/(Ann|Ben)’s payment is (.*)/, hasStatuses],
  [/(Ann|Ben)’s payment (?:became|had become) final after (.*)/, hasWaited],
  [
    /A longer chain has replaced (Ann|Ben)’s block/,
    (run, name) => run.replay.dropped.has(payeeNamed(name)),
  ],
  [
    /The bank has stopped: it needs (\d) of its 5 members to be on and connected/,
    (run, quorum) => run.bank === 'stopped' && run.quorum === Number(quorum),
  ],
  [
    /No honest node is left to run the bank|no honest node runs the bank/,
    (run) => run.bank === 'off',
  ],
  [/The bank works again|The bank still works|the bank works/, (run) => run.bank === 'working'],
  [
    /The members refuse the stranger’s messages, because it is not on their list|the stranger was refused/,
    isRefused,
  ],
  [
    /The stranger has mined a block, and another node has accepted it|the stranger got a say/,
    (run) => run.replay.hasStrangersBlock,
  ],
  [/It has asked nobody, and mines with (\d+)% of the power/, hasShare],
  [/Sam spent the \$100 twice/, (run) => run.replay.finalMicros.size === 2],
  [
    /only (Ann|Ben)’s payment became final( at an honest node|)/,
    (run, name, where) => areFinal(run, payeeNamed(name), where),
  ],
  [/no payment is final( at an honest node|) yet/, (run, where) => areFinal(run, '', where)],
  [
    /the nodes still disagree/,
    (run) => isAnywhere(run, 'final', ['A']) && isAnywhere(run, 'final', ['B']),
  ],
  [
    /(Ann|Ben) lost a final payment/,
    (run, name) => isReverted(run, name) && run.depthOf(payeeNamed(name)) === 0,
  ],
  [
    /(Ann|Ben)’s final payment is pending again/,
    (run, name) => isReverted(run, name) && [1, 2, 3, 4, 5].includes(run.depthOf(payeeNamed(name))),
  ],
  [
    /(Ann|Ben)’s payment became final only at nodes that are now off( or cheating|)/,
    (run, name, onlyHonest) =>
      !isReverted(run, name) &&
      (onlyHonest
        ? run.depthOf(payeeNamed(name)) < 6
        : !isAnywhere(run, 'final', [payeeNamed(name)])),
  ],
  [/(Ann|Ben)’s payment was undone/, (run, name) => isAnywhere(run, 'undone', [payeeNamed(name)])],
  [/no running node calls a payment undone/, (run) => !isAnywhere(run, 'undone')],
  [/the bank has stopped/, (run) => run.bank === 'stopped'],
  [/the bank stopped for a while/, (run) => run.bank === 'working' && run.hasEverStopped],
  [/the stranger is mining/, (run) => run.protocol === 'nakamoto' && run.running.has(5)],
  [/the stranger has had no say/, (run) => !run.replay.hasStrangersBlock],
  [/(Ann|Ben) waited (.*)/, hasWaited],
  [/a payment is still pending/, isPending],
  [/no payment is pending/, (run) => !isPending(run)],
]

export class Reader {
  /** The claims that some sentence has made. */
  readonly seen = new Set<Claim>()

  falseSentences(sentences: readonly string[], run: JudgedRun): string[] {
    let subject = ''
    return sentences.map(withoutMarkup).filter((sentence) => {
      subject = /^(Ann|Ben)’s/.exec(sentence)?.[0] ?? subject
      const explicit = sentence
        .replace(/^It (?=became|had)/, `${subject} payment `)
        .replace('its block', `${subject} block`)
      return !this.#isTrue(explicit.slice(0, -1), run)
    })
  }

  /** Checks the sentence that compares two of these runs. */
  falseClauses(sentence: string, runs: readonly JudgedRun[]): string[] {
    return withoutMarkup(sentence)
      .slice(0, -1)
      .split(', whereas ')
      .flatMap((half) => {
        const [titles = '', ...rest] = half.split(', ')
        const named = runs.filter(({ protocol }) => titles.toLowerCase().includes(protocol))
        const clauses = rest.flatMap((part) => part.split(' and '))
        if (named.length === 0 || clauses.length === 0) return [half]
        return clauses.filter((clause) => !named.every((run) => this.#isTrue(clause, run)))
      })
  }

  #isTrue(text: string, run: JudgedRun): boolean {
    for (const claim of claims) {
      const [whole, ...parts] = claim[0].exec(text) ?? []
      if (whole !== text) continue
      this.seen.add(claim)
      return claim[1](run, ...parts)
    }
    return false
  }
}
