import { budgetFactors, searchIncentives } from '@quorate/incentives/job/incentives'
import { incentivesPage } from '@quorate/incentives/job/incentives-page'
import { UsageError } from '@quorate/primitives/usage-error'
import { shareIn } from '@quorate/protocol-api/text/units'
import { OutputFile } from '@quorate/reports/output/output-file'
import { proseColumnsOf } from '@quorate/reports/output/text-layout'
import type { Command } from 'commander'
import { numbersOf } from '../check/world-flags.ts'
import { exitCodes } from '../exit-codes.ts'
import { answerText, limitsText } from '../incentives/incentives-summary.ts'
import { detailsText } from '../incentives/incentives-text.ts'
import { jsonText } from '../output/json-text.ts'
import { withLoggedProgress } from '../process/logged-progress.ts'
import { printNotice, printResult, withProgress } from '../process/terminal-job.ts'
import { collect, integerFlag } from '../run/run-flags.ts'

interface IncentivesFlags {
  readonly gamma?: number
  readonly policy?: string
  readonly param?: string[]
  readonly seed?: number
  readonly budgetFactor?: number
  readonly details?: boolean
  readonly threads?: number
  readonly html?: string
  readonly json?: boolean
}

const help = `
The report answers three questions:
  - Does the time between blocks stay on target, even if the hash power changes?
  - How much hash power does an attacker need before cheating pays?
  - With what chance does an attacker undo a payment?

The search tries these ways to cheat: withholding blocks, patterns of false
timestamps such as the time warp, uncles, double spending with a secret or a
public branch, and the policies that the chain declares. Each answer is about
the best attack that was found. An attack that was not tried may do better.

Each question has a budget of work, so costly rules get less precise answers
instead of taking longer. The same seed gives the same report on every machine.

Exit codes:
  0  the search ended, whether or not cheating pays
  1  the search broke the chain, and a simulated run confirmed the failure
  2  usage error or bad input
  3  the search broke the chain, but no run confirmed the failure; or the
     budget was too small to answer a question

Examples:
  quorate new my-chain --chain
  quorate incentives ./my-chain.ts
  quorate incentives ./my-chain.ts --gamma 0.5 --html incentives.html
  quorate incentives ./my-chain.ts --budget-factor 4 --details
  quorate incentives ./my-chain.ts --policy selfish-mining --json`

export function addIncentives(program: Command): void {
  program
    .command('incentives')
    .argument('<file>', 'a file with the rules of a mined chain')
    .option(
      '--gamma <share>',
      'in a tie between blocks, the share of the honest hash power that receives the attacker’s block first, such as 0.5 (default: 0)',
      gammaOf,
    )
    .option(
      '--policy <name>',
      'try only this way to cheat: selfish-mining, or a policy that the chain declares',
    )
    .option('--param <name=value>', 'set a parameter of the chain (repeatable)', collect)
    .option(
      '--budget-factor <n>',
      'multiply the work for each question, to try more attacks and measure them more precisely (default: 1)',
      budgetFactorOf,
    )
    .option('--seed <s>', 'random seed (default: 1)', integerFlag('seed'))
    .option(
      '--threads <n>',
      'number of threads (default: one per core)',
      integerFlag('threads', 1, 1_024),
    )
    .option('--details', 'also print each attack, the command that runs it, and all figures')
    .option('--html <file>', 'also write an HTML report with plots')
    .option('--json', 'print the result as JSON')
    .addHelpText('after', help)
    .action(async (file: string, flags: IncentivesFlags) => {
      process.exitCode = await incentives(file, flags)
    })
}

async function incentives(
  name: string,
  { param = [], html, json, details = false, ...flags }: IncentivesFlags,
): Promise<number> {
  const options = { ...flags, parameters: numbersOf('param', param) }
  const file = html === undefined ? undefined : new OutputFile(html)
  const columns = proseColumnsOf(process.stdout)
  try {
    const report = await withProgress((job) =>
      searchIncentives(name, options, withLoggedProgress(job, printNotice), (answer) => {
        if (!json) printResult(answerText(answer, columns))
      }),
    )
    const textOf = details ? detailsText : limitsText
    process.stdout.write(json ? jsonText(report) : textOf(report, columns))
    file?.write(Buffer.from(incentivesPage(report)))
    if (file && !json) process.stderr.write(`The page is in ${html}\n`)
    if (report.violation) return exitCodes.violated
    const isOpen = report.unconfirmed.length > 0 || report.unanswered.length > 0
    return isOpen ? exitCodes.inconclusive : exitCodes.held
  } finally {
    file?.discard()
  }
}

function gammaOf(text: string): number {
  const gamma = /^\d*\.?\d+$/.test(text) ? Number(text) : shareIn(text)
  if (gamma !== undefined && gamma <= 1) return gamma
  throw new UsageError(`--gamma is '${text}': write a share from 0 to 1, such as 0.5 or 50%`)
}

function budgetFactorOf(text: string): number {
  const { minimum, maximum } = budgetFactors
  const factor = /^\d*\.?\d+$/.test(text) ? Number(text) : Number.NaN
  if (factor >= minimum && factor <= maximum) return factor
  throw new UsageError(
    `--budget-factor is '${text}': write a number from ${minimum} to ${maximum}, such as 4`,
  )
}
