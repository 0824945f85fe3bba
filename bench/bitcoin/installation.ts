/** A temporary folder for the bundled command and the nodes' data. */
import { mkdtempSync, rmSync } from 'node:fs'
import { constants, tmpdir } from 'node:os'
import { join } from 'node:path'
import { bundleCommand } from '../bundled-command.ts'

const folder = mkdtempSync(join(tmpdir(), 'quorate-bench-'))
process.on('exit', () => rmSync(folder, { recursive: true, maxRetries: 5 }))
// By default, a signal would end the process without running the exit handlers.
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.on(signal, () => process.exit(128 + constants.signals[signal]))

export const launcher = bundleCommand(join(folder, 'package'))

export const newFolder = () => mkdtempSync(join(folder, 'data-'))
