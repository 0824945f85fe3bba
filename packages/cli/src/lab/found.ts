import { asTyped } from '../run/run-text.ts'
import { maxCommand } from '../run/shrunk-text.ts'
import type { ServedFiles } from './lab-server.ts'

/** What a command found, which the lab can show. */
export interface Found {
  /** The command that shows it. */
  readonly command: string
  /** The address that shows it, relative to the lab's. What the page needs is added to the files. */
  readonly address: (files: ServedFiles) => string | Promise<string>
}

export interface FoundFlags {
  readonly open?: boolean
  readonly json?: boolean
  readonly csv?: boolean
}

/** The flag that `showFound` heeds, for commander. */
export const openFlag = ['--open', 'open the result in the lab'] as const

/**
 * With `--open`, shows it in the lab until Ctrl-C. Else names the command that does, on stderr; not where
 * a program reads the result.
 */
export async function showFound(found: Found | undefined, flags: FoundFlags): Promise<void> {
  if (flags.open) {
    if (found) await openLab(found)
    else process.stderr.write('quorate: nothing is violated, so there is nothing to open\n')
    return
  }
  if (found === undefined || flags.json || flags.csv) return
  const command =
    found.command.length > maxCommand ? 'the same command, with --open' : asTyped(found.command)
  process.stderr.write(`See it in the lab: ${command}\n`)
}

async function openLab({ address }: Found): Promise<void> {
  // Imported only here, since most commands end without it.
  const { showLab } = await import('./show-lab.ts')
  const files: ServedFiles = new Map()
  await showLab(files, await address(files), { open: true, output: process.stderr })
}
