import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { checkHistoryFile, defaultCheck } from '@quorate/histories/linearizable/check-history'
import type { HistoryReport } from '@quorate/histories/linearizable/history-report'
import { nameOf, type SettingField, settingFields } from '@quorate/jobs/settings'
import { firstSettings, fragmentOf, linkOf, openedPath, recordingSetting } from '@quorate/lab'
import { type Recording, recordHistory } from '@quorate/lab-recorder'
import { UsageError } from '@quorate/primitives/usage-error'
import { protocolFile } from '@quorate/protocols/define-protocol'
import { planOf, type Scenario } from '@quorate/simulator/experiments'
import { withCurrentNames } from '@quorate/simulator/experiments/scenario/current-names'
import { upgradeScenario } from '@quorate/simulator/experiments/scenario/upgrade-scenario'
import { Interrupted } from '../process/interrupted.ts'
import { untilInterrupted } from '../process/terminal-job.ts'
import { loadNamedProtocols } from '../protocol-arguments/named-protocols.ts'
import {
  drawnAround,
  givenScenario,
  givenWords,
  isInline,
  isName,
  type RunFlags,
} from '../run/run-flags.ts'
import type { ServedFiles } from './lab-server.ts'
import { recordedIn } from './opened-file.ts'
import { serveUserProtocol } from './user-protocols.ts'

/* Each function returns a URL relative to the lab, and adds the files that the page needs to `files`. */

/** @param subject a protocol, or a file: a scenario, a trace, a counterexample or a history */
export async function subjectAddress(
  files: ServedFiles,
  subject: string,
  flags: RunFlags,
): Promise<string> {
  const recorded = isName(subject) || isInline(subject) ? undefined : await recordedIn(subject)
  if (recorded === undefined) {
    const scenario = await givenScenario(subject, flags)
    // Reject an invalid scenario before opening the browser.
    const { name, shape } = planOf(drawnAround(scenario, subject)).protocol
    const isBuiltIn = isName(subject) && protocolFile(subject) === undefined
    // The defaults of `quorate run` can give millions of events, which nobody wants to watch.
    if (isBuiltIn && !subject.includes('+') && givenWords(flags).length === 0)
      return `#${fragmentOf(firstSettings(name, shape))}`
    return scenarioAddress(files, scenario, isName(subject))
  }
  const [flag] = givenWords(flags)
  if (flag !== undefined)
    throw new UsageError(`${flag}: ${subject} is a ${recorded.kind}, so it takes no scenario flags`)
  if (recorded.kind === 'history') {
    const report = await checkHistoryFile(subject, defaultCheck, untilInterrupted)
    if (report.interrupted) throw new Interrupted(`interrupted while checking ${subject}`)
    return historyAddress(files, report)
  }
  // A file that cannot be loaded is reported here, before the browser opens.
  await loadNamedProtocols([recorded.protocol])
  return fileAddress(files, basename(subject), () => readFileSync(subject), [recorded.protocol])
}

/** @param isDrawn whether a chaos run draws the missing settings from its seed, as it does in an address */
export function scenarioAddress(files: ServedFiles, given: Scenario, isDrawn: boolean): string {
  const scenario = withCurrentNames(upgradeScenario(given))
  if (!isDrawn && !fitsAddress(scenario)) {
    const content = Buffer.from(JSON.stringify(scenario))
    return fileAddress(files, 'scenario.json', () => content, [scenario.protocol])
  }
  serveUserProtocols(files, [scenario.protocol])
  return linkOf(scenario)
}

/** @param protocols the protocols that the file refers to */
export function fileAddress(
  files: ServedFiles,
  name: string,
  content: () => Uint8Array,
  protocols: readonly string[],
): string {
  serveUserProtocols(files, protocols)
  const path = openedPath(name)
  files.set(path, content)
  return `#${fragmentOf([['file', path]])}`
}

/** The command checks a history with the user's model and flags, and the page gets only a recording of the result. */
export function historyAddress(files: ServedFiles, report: HistoryReport): string {
  return recordingAddress(files, report.file, recordHistory(report))
}

/** @param file what the recording was made from */
export function recordingAddress(files: ServedFiles, file: string, recording: Recording): string {
  const path = openedPath(basename(file))
  files.set(path, Buffer.from(JSON.stringify(recording)))
  return `#${fragmentOf([[recordingSetting, path]])}`
}

function serveUserProtocols(files: ServedFiles, protocols: readonly string[]): void {
  for (const name of protocols) {
    const file = protocolFile(name)
    if (file !== undefined) serveUserProtocol(files, file)
  }
}

/**
 * Whether an address describes the scenario exactly. For a chaos run it does not: the page would draw the
 * missing settings.
 */
function fitsAddress(scenario: Scenario): boolean {
  const isNote = (field: SettingField) => ['version', 'title', '$schema', 'expect'].includes(field)
  return (
    !scenario.chaos &&
    settingFields.every(
      (field) => scenario[field] === undefined || isNote(field) || nameOf(field) !== undefined,
    )
  )
}
