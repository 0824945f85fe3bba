import { styleText } from 'node:util'
import type { BrokenRule, ChainReport } from '@quorate/bitcoin/verify'
import { satoshisPerCoin } from '@quorate/bitcoin-rules'
import type { Ended } from '@quorate/jobs/job'
import { formatInteger, formatNumber, pluralize } from '@quorate/primitives/quantity'
import { examined, judge } from '@quorate/protocol-api/contract/verdict'
import { labelled } from '@quorate/reports/output/text-layout'
import { styledAs } from '@quorate/reports/output/verdict-style'

/** The result of `quorate bitcoin verify`. */
export interface Verified extends Ended {
  readonly file: string
  readonly report: ChainReport
  readonly areScriptsSkipped: boolean
}

const labelWidth = 14
/** Shorter runs say nothing about speed. */
const minSeconds = 0.2

/** The report for a person: the verdict first, then the details. */
export function verifyText({ file, report, ...ended }: Verified, columns: number): string {
  const { broken, verified } = report
  const row = (label: string, text: string) => labelled(`  ${label}`, labelWidth, text, columns)
  const heading = labelled(file, file.length + 2, contentOf(report), columns)
  return `${[
    styleText('bold', file) + heading.slice(file.length),
    broken === undefined ? successLine(report, ended.interrupted) : failureLine(broken),
    ...(broken === undefined
      ? []
      : [row('why', broken.message), row('rule', broken.states), row('in Core', broken.core)]),
    ...(broken === undefined
      ? signatureRows(report, ended).map((text) => row('signatures', text))
      : []),
    ...(verified > 0 ? [row('up to', tipOf(report))] : []),
    ...moneyRows(report).map((text) => row('money', text)),
    ...(report.others > 0 ? [row('beside it', othersOf(report))] : []),
    ...(ended.wallSeconds < minSeconds
      ? []
      : [row('speed', `${formatNumber(verified / ended.wallSeconds)} ${report.kind} per second`)]),
  ].join('\n')}\n`
}

function contentOf({ chain, kind, from, total }: ChainReport): string {
  const what = pluralize(total, kind === 'headers' ? 'header' : 'block')
  const heights =
    total === 1
      ? `height ${formatInteger(from)}`
      : `heights ${formatInteger(from)} to ${formatInteger(from + total - 1)}`
  return `${what} of ${chain.name}, ${heights}`
}

function successLine(report: ChainReport, interrupted: boolean): string {
  const { verified, total, kind } = report
  if (interrupted) {
    return `${styledAs('inconclusive', '… interrupted')}: no rule is broken in the first ${formatInteger(verified)} of ${formatInteger(total)}`
  }
  const unchecked = uncheckedOf(report)
  if (unchecked.length > 0) {
    return `${styledAs('held', '✓ no broken rule found')}; not checked: ${unchecked.join(', ')}`
  }
  return styledAs(
    'held',
    kind === 'headers' ? '✓ every rule for headers holds' : '✓ every rule holds',
  )
}

/** What a full node would check about these blocks, and the command has not. */
function uncheckedOf(report: ChainReport): string[] {
  const { kind, chain, payments, scriptsChecked, money, others } = report
  if (kind === 'headers') return []
  const left = formatInteger(payments - scriptsChecked)
  return [
    ...(others > 0 ? [`the links of ${pluralize(others, 'block')} outside the chain`] : []),
    ...(scriptsChecked < payments
      ? [`the signatures of ${left} of ${pluralize(payments, 'payment')}`]
      : []),
    ...(chain.name === 'signet' ? ['the signatures of the blocks'] : []),
    ...(money === undefined ? ['the UTXO rules'] : []),
  ]
}

function signatureRows(
  { payments, scriptsChecked }: ChainReport,
  { areScriptsSkipped, interrupted }: Pick<Verified, 'areScriptsSkipped' | 'interrupted'>,
): string[] {
  if (payments === 0) return []
  if (areScriptsSkipped) return ['skipped with --no-scripts']
  const checked = `verified in ${pluralize(scriptsChecked, 'payment')}`
  if (scriptsChecked === payments || interrupted) return [checked]
  return [
    `${checked}; the others are outside the chain, or spend outputs from before its first block`,
  ]
}

function failureLine({ height, rule }: BrokenRule): string {
  const where = height === undefined ? 'a block' : `block ${formatInteger(height)}`
  return `${styledAs('violated', '× broken')}: ${where} breaks the rule ${rule}`
}

function tipOf({ from, verified, tip }: ChainReport): string {
  return `block ${formatInteger(from + verified - 1)}, ${tip}`
}

function moneyRows({ money, transactions }: ChainReport): string[] {
  if (money === undefined) return []
  const coins = money.satoshis / satoshisPerCoin
  return [
    `${formatInteger(coins)} BTC in ${pluralize(money.coins, 'coin')} after ${pluralize(transactions, 'transaction')}`,
  ]
}

function othersOf({ others }: ChainReport): string {
  return `${pluralize(others, 'block')} of other branches, or whose parents the file lacks, each checked by itself`
}

/** The `--json` output. Work is a string, because it exceeds the numbers of most JSON parsers. */
export function verifyDocument({
  file,
  report,
  wallSeconds,
  interrupted,
  areScriptsSkipped,
}: Verified) {
  const { chain, kind, from, total, verified, tip, work, money, broken } = report
  const checked = examined(verified, kind === 'headers' ? 'header' : 'block')
  const undecided = interrupted ? 'interrupted' : undefined
  return {
    schema: 'quorate.bitcoin-verify/1',
    file,
    network: chain.name,
    verdict: judge([{ violation: broken?.message, undecided, examined: checked }]).verdict,
    examined: checked,
    kind,
    from,
    total,
    verified,
    ...(verified > 0 && { tip: { height: from + verified - 1, id: tip } }),
    work: String(work),
    ...(kind === 'blocks' && {
      transactions: report.transactions,
      others: report.others,
      scriptsRun: !areScriptsSkipped && report.scriptsChecked === report.payments,
      payments: report.payments,
      scriptsChecked: report.scriptsChecked,
    }),
    ...money,
    seconds: wallSeconds,
    perSecond: Math.round(verified / wallSeconds),
    broken,
  }
}
