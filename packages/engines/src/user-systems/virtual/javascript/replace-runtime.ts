import type { FileOperation } from '@quorate/core/user-systems/protocol/files'
import { replaceClocks } from './clocks.ts'
import { reportEscapes } from './escapes.ts'
import type { CurrentNode } from './node-state.ts'
import { replaceRandomness } from './randomness.ts'
import { replaceStandardStreams } from './standard-streams.ts'
import { replaceTimers } from './timers.ts'

/** Replaces all that every node needs. Node.js's modules keep the timers that they find, so this must come first. */
export function replaceRuntime(current: CurrentNode): void {
  const link = () => current().link
  replaceTimers(() => current().timers)
  replaceStandardStreams(() => current().streams)
  reportEscapes(link)
  replaceRandomness(current)
  replaceClocks(current)
}

/** @param checksHooks whether to try the hooks first, and to escape if they miss a call */
export async function reportFiles(
  current: CurrentNode,
  checksHooks: boolean,
  report: (operation: FileOperation<string>) => void,
): Promise<void> {
  const { reportFileOperations } = await import('./file-operations.ts')
  const { interfaceWithoutHooks } = await import('./file-hook-check.ts')
  const checked: FileOperation<string>[] = []
  let note = (operation: FileOperation<string>): void => void checked.push(operation)
  reportFileOperations((operation) => note(operation))
  const missed = checksHooks && (await interfaceWithoutHooks(checked))
  if (missed) {
    const version = `Node.js ${process.versions.node}`
    current().link.escape(
      `runs on ${version}, where Quorate's private hooks miss the ${missed} calls of node:fs`,
    )
  }
  note = report
}
