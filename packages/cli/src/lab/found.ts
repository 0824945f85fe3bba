import type { Replay } from '@quorate/protocol-checker/check-counterexample'
import { withNpx } from '../output/with-npx.ts'
import { maxCommandLength } from '../run/shrunk-text.ts'
import type { ServedFiles } from './lab-server.ts'

/** A command's result that the lab can show. */
export interface Found {
  /** The command that shows it. */
  readonly command: string
  /** Returns its URL relative to the lab, and adds the files that the page needs to `files`. */
  readonly address: (files: ServedFiles) => string | Promise<string>
}

/** A violation of this protocol, for the lab. */
export function foundViolation(replay: Replay, protocol: string, command: string): Found {
  return {
    command,
    async address(files) {
      const { fileAddress, scenarioAddress } = await import('./lab-address.ts')
      if (replay.kind === 'run') return scenarioAddress(files, replay.scenario, false)
      return fileAddress(files, 'counterexample.json', () => Buffer.from(replay.text), [protocol])
    },
  }
}

export interface FoundFlags {
  readonly open?: boolean
  readonly json?: boolean
  readonly csv?: boolean
}

/** The commander option that `showFound` reads. */
export const openFlag = ['--open', 'open the result in the lab'] as const

/**
 * With `--open`, serves the result in the lab until Ctrl-C. Otherwise prints the command that would do so
 * on stderr, unless the output is for a program.
 */
export async function showFound(found: Found | undefined, flags: FoundFlags): Promise<void> {
  if (flags.open) {
    if (found) await openLab(found)
    else process.stderr.write('quorate: nothing is violated, so there is nothing to open\n')
    return
  }
  if (found === undefined || flags.json || flags.csv) return
  const command =
    found.command.length > maxCommandLength
      ? 'the same command, with --open'
      : withNpx(found.command)
  process.stderr.write(`See it in the lab: ${command}\n`)
}

async function openLab({ address }: Found): Promise<void> {
  // Imported lazily, because most commands never open the lab.
  const { showLab } = await import('./show-lab.ts')
  const files: ServedFiles = new Map()
  await showLab(files, await address(files), { open: true, output: process.stderr })
}
