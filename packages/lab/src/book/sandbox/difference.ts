import { listText } from '@quorate/core/captions/caption-text'
import { values } from '../kit/values.ts'
import { protocolTitles, stranger } from './network/actions.ts'
import { isForked, isSpentTwice, nodesWith, type Snapshot } from './network/snapshot.ts'
import { durationInWords, payeeName, paymentName } from './phrases.ts'

/** One clause about a run. */
type Aspect = (run: Snapshot) => string

/** One sentence that says how the outcome of the same actions differs between two protocols. */
export function differenceOf(shown: Snapshot, other: Snapshot): string {
  const differs = (aspect: Aspect) => aspect(shown) !== aspect(other)
  const major = [money, bank, strangersSay].filter(differs)
  const minor = differs(aftermath) ? [money, aftermath] : [timeToPay, pending].filter(differs)
  const aspects = major.length > 0 ? major : minor
  const [title, otherTitle] = [shown, other].map(({ protocol }) => protocolTitles[protocol])
  if (aspects.length === 0) {
    const common = [money, bank, ...(shown.nodes[stranger] ? [strangersSay] : [])]
    return `Under both **${title}** and ${otherTitle}, ${clausesOf(shown, common)}.`
  }
  return `Under **${title}**, ${clausesOf(shown, aspects)}, whereas under ${otherTitle}, ${clausesOf(other, aspects)}.`
}

function clausesOf(run: Snapshot, aspects: readonly Aspect[]): string {
  return listText(aspects.map((aspect) => aspect(run)))
}

function money(run: Snapshot): string {
  if (isSpentTwice(run)) return 'Sam spent the $100 twice'
  const paid = values.find((payee) => run.microsUntilFinal[payee] !== undefined)
  const where = run.cheating ? ' at an honest node' : ''
  return paid ? `only ${paymentName(paid)} became final${where}` : `no payment is final${where} yet`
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
