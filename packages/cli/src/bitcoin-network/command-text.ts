import { shellWord } from '@quorate/core/experiments/scenario/flag-words'
import { defaultFolder } from '@quorate/engines/service/cluster-folder'
import { withNpx } from '../output/with-npx.ts'

/** A command for the network in this folder, as the user can type it. */
export function commandFor(folder: string, ...words: readonly string[]): string {
  const where = folder === defaultFolder ? [] : ['--data', folder]
  return withNpx(['quorate', ...words, ...where].map(shellWord).join(' '))
}
