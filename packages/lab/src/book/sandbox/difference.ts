import { listText } from '@quorate/protocol-api/text/caption-text'
import { values } from '../kit/values.ts'
import { protocolTitles, samsNode, stranger } from './network/actions.ts'
import {
  isForked,
  isSpentTwice,
  nodesWith,
  type Snapshot,
  type Status,
} from './network/snapshot.ts'
import { durationInWords, payeeName, paymentName, possessiveName } from './phrases.ts'

/** One or more clauses about a run. */
type Aspect = (run: Snapshot) => string | string[]

/** One sentence that says how the outcome of the same actions differs between two protocols. */
export function differenceOf(shown: Snapshot, other: Snapshot): string {
  const differs = (aspect: Aspect) => String(aspect(shown)) !== String(aspect(other))
  const major = [money, bank, strangersSay].filter(differs)
  const minor = differs(aftermath) ? [money, aftermath] : [timeToPay, pending].filter(differs)
  const aspects = major.length > 0 ? major : minor
  const [title, otherTitle] = [shown, other].map(({ protocol }) => protocolTitles[protocol])
  if (aspects.length === 0) {
    const common = [money, bank, ...(shown.nodes[stranger] ? [strangersSay] : [])]
    return `Under both **${title}** and ${otherTitle}, ${clausesOf(shown, common)}.`
  }
  // A double spend or a lost payment must be told even if both protocols agree on it.
  const told = isSpentTwice(shown) || losses(shown).length > 0 ? [money, ...aspects] : aspects
  return `Under **${title}**, ${clausesOf(shown, told)}, whereas under ${otherTitle}, ${clausesOf(other, told)}.`
}

function clausesOf(run: Snapshot, aspects: readonly Aspect[]): string {
  return listText([...new Set(aspects.flatMap((aspect) => aspect(run)))])
}

/** Which payments became final, and what has become of them since. */
function money(run: Snapshot): string[] {
  if (isSpentTwice(run))
    return ['Sam spent the $100 twice', ...(isForked(run) ? [aftermath(run)] : []), ...losses(run)]
  const paid = values.find((payee) => run.microsUntilFinal[payee] !== undefined)
  const where = run.cheating ? ' at an honest node' : ''
  if (!paid) return [`no payment is final${where} yet`]
  const lost = losses(run)
  return lost.length > 0 ? lost : [`only ${paymentName(paid)} became final${where}`]
}

/** A clause for each payment that was once final, but that no running honest node calls final now. */
function losses(run: Snapshot): string[] {
  const honest = run.nodes.filter((_, id) => id !== samsNode || !run.cheating)
  return values.flatMap((payee) => {
    const isAnywhere = (status: Status) => honest.some((node) => node?.payments[payee] === status)
    if (run.microsUntilFinal[payee] === undefined || isAnywhere('final')) return []
    if (!run.reverted.includes(payee))
      return `${paymentName(payee)} became final only at nodes that are now off${run.cheating ? ' or cheating' : ''}`
    if (honest.some((node) => node?.balances[payee]))
      return `${possessiveName(payee)} final payment is pending again`
    return isSpentTwice(run) && isAnywhere('undone')
      ? `${paymentName(payee)} was undone`
      : `${payeeName(payee)} lost a final payment`
  })
}

function aftermath(run: Snapshot): string {
  if (isForked(run)) return 'the nodes still disagree'
  const undone = values.find((payee) => nodesWith(run, payee, 'undone').length > 0)
  return undone ? `${paymentName(undone)} was undone` : 'no running node calls a payment undone'
}

function bank(run: Snapshot): string {
  if (run.bank === 'off') return 'no honest node runs the bank'
  if (run.bank === 'stopped') return 'the bank has stopped'
  return run.hasEverStopped ? 'the bank stopped for a while' : 'the bank works'
}

function strangersSay(run: Snapshot): string {
  if (run.stranger === 'has a say') return 'the stranger got a say'
  if (run.stranger === 'refused') return 'the stranger was refused'
  return run.nodes[stranger]?.chain ? 'the stranger is mining' : 'the stranger has had no say'
}

function timeToPay({ microsUntilFinal }: Snapshot): string {
  return listText(
    values.flatMap((payee) => {
      const micros = microsUntilFinal[payee]
      return micros === undefined ? [] : `${payeeName(payee)} waited ${durationInWords(micros)}`
    }),
  )
}

function pending(run: Snapshot): string {
  const isPending = values.some((payee) => nodesWith(run, payee, 'pending').length > 0)
  return isPending ? 'a payment is still pending' : 'no payment is pending'
}
