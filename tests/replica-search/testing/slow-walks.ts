import { reachedLine } from './facts.ts'
import type { PlantedBug } from './planted-bugs.ts'

/**
 * The ledger is small, and its walks take no virtual time. These replacements make each walk last up to 100 ms, as that
 * of a larger state would, so that commands are deferred while the faults happen.
 */
export const slowWalks: PlantedBug = [
  { file: 'replica/machine/state-readers.ts', right: '    reader.step()\n', wrong: '' },
  {
    file: 'replica/machine/state-readers.ts',
    right: 'await nextTurn()',
    wrong: 'await new Promise((resolve) => setTimeout(resolve, 100 * Math.random()))',
  },
  {
    file: 'replica/machine/deferred-entries.ts',
    right: 'return entry.result',
    wrong: `console.error('${reachedLine('a command is deferred behind a walk')}'); return entry.result`,
  },
]
