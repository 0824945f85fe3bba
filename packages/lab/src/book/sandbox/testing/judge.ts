import { challenges } from '../challenges.ts'
import { differenceOf } from '../difference.ts'
import { codeOf } from '../link.ts'
import { narrationOf } from '../narration.ts'
import { type Action, protocolNames } from '../network/actions.ts'
import type { ChainView, Snapshot } from '../network/snapshot.ts'
import { wrongBalances } from './balances.ts'
import { Reader } from './claims.ts'
import { JudgedRun } from './judged-run.ts'

/** Plays the actions under all three protocols. Returns what is wrong after the first action that has a mistake. */
export function mistakesIn(
  actions: readonly Action[],
  seed: number,
  reader = new Reader(),
): string[] {
  const runs = protocolNames.map((protocol) => new JudgedRun(protocol, seed))
  for (const [index, action] of actions.entries()) {
    const mistakes = runs.flatMap((run) => {
      const before = run.network.snapshot()
      run.act(action)
      const now = run.network.snapshot()
      const sentences = narrationOf({ action, before, now })
      return [
        ...wrongNodes(now, run),
        ...wrongVerdicts(now, run),
        ...(sentences.length === 0 ? ['no sentence'] : reader.falseSentences(sentences, run)),
      ].map((mistake) => `${run.protocol}: ${mistake}`)
    })
    for (const [at, shown] of runs.entries()) {
      const other = runs.at(at - 1) as JudgedRun
      const sentence = differenceOf(shown.network.snapshot(), other.network.snapshot())
      mistakes.push(
        ...reader.falseClauses(sentence, runs),
        ...wrongBalances(sentence, [shown, other]),
      )
    }
    const played = actions
      .slice(0, index + 1)
      .map(codeOf)
      .join('')
    if (mistakes.length > 0)
      return mistakes.map((mistake) => `${mistake} (${played}, seed ${seed})`)
  }
  return []
}

function wrongNodes({ nodes }: Snapshot, run: JudgedRun): string[] {
  return nodes.flatMap((view, id) => {
    if (run.running.has(id) !== (view !== undefined)) return [`the switch of node ${id}`]
    if (!view) return []
    const { balances } = run.replay.ledgerOf(run.node(id))
    const checks = {
      balances: JSON.stringify(balances) === JSON.stringify(view.balances),
      chain: !view.chain || isChainRight(view.chain, run, id),
      'status of Ann’s payment': run.statusesOf('A', id).includes(view.payments.A),
      'status of Ben’s payment': run.statusesOf('B', id).includes(view.payments.B),
    }
    return Object.entries(checks).flatMap(([name, isRight]) =>
      isRight ? [] : `the ${name} at node ${id}`,
    )
  })
}

function isChainRight(
  { length, depth, lastBlocks }: ChainView,
  run: JudgedRun,
  id: number,
): boolean {
  const { paid, miners } = run.replay.ledgerOf(run.node(id))
  const areBlocksRight = lastBlocks.every(({ payee, miner }, index) => {
    const blockDepth = lastBlocks.length - index
    return (
      miner === miners.at(-blockDepth) &&
      payee === (blockDepth === paid?.depth ? paid.payee : undefined)
    )
  })
  return (
    areBlocksRight && depth === (paid?.depth ?? 0) && length === miners.length - run.firstBlocks
  )
}

function wrongVerdicts(now: Snapshot, run: JudgedRun): string[] {
  const { finalMicros, hasStrangersBlock, isSamHonest } = run.replay
  const isWon = [finalMicros.size === 2, run.hasEverStopped, hasStrangersBlock]
  const wrong = challenges.flatMap((challenge, index) => {
    if (challenge.isWon(now) !== isWon[index]) return `the verdict of "${challenge.title}"`
    const { canWin } = challenge.answers[run.protocol]
    return isWon[index] && !canWin ? `the answer to "${challenge.title}"` : []
  })
  if (now.bank !== run.bank) wrong.push(`the bank is ${now.bank}`)
  if (isWon[0] && run.protocol === 'raft' && isSamHonest) wrong.push('a double spend without a lie')
  return wrong
}
