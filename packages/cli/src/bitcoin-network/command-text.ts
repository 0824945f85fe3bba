import { defaultFolder } from '@quorate/cluster/service/cluster-folder'
import { shellWord } from '@quorate/primitives/shell-word'
import { withNpx } from '../output/with-npx.ts'

/** A command for the network in this folder, as the user can type it. */
export function commandFor(folder: string, ...words: readonly string[]): string {
  const where = folder === defaultFolder ? [] : ['--data', folder]
  return withNpx(['quorate', ...words, ...where].map(shellWord).join(' '))
}
