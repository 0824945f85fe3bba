// Load this file with `--import`. It puts the bug that `PLANTED_BUG` names back into the sources, as they are loaded.

import { registerHooks } from 'node:module'

interface Edit {
  /** The end of the file's path. */
  readonly file: string
  readonly from: string
  readonly to: string
}

/** Bugs of earlier releases. */
const bugs: { readonly [name: string]: readonly Edit[] } = {
  'recovery ranks a damaged log last': [
    {
      file: 'recovery/candidate.ts',
      from: 'CombinedLog(nodes.map(',
      to: 'CombinedLog(nodes.slice(0, 1).map(',
    },
    {
      file: 'recovery/combined-log.ts',
      from: '?.term ?? this.snapshot?.term ?? 0',
      to: '?.term ?? 0',
    },
  ],
  'any whole file is accepted': [
    {
      file: 'storage/file-label.ts',
      from: 'if (mismatch !== undefined) throw',
      to: 'if (false) throw',
    },
  ],
  'entries after a snapshot without its record are dropped': [
    {
      file: 'recovery/combined-log.ts',
      from: 'term === undefined ? []',
      to: 'index > 0 && sources.every((one) => !one.isLogIntact && one.named.at(-1)?.index !== index) ? []',
    },
  ],
}

const edits = bugs[process.env.PLANTED_BUG ?? '']
if (edits === undefined)
  throw new Error(`PLANTED_BUG must be one of: ${Object.keys(bugs).join('; ')}`)

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context)
    const edit = edits.find(({ file }) => url.endsWith(file))
    if (edit === undefined) return loaded
    const source = Buffer.from(loaded.source as Uint8Array).toString()
    if (!source.includes(edit.from)) throw new Error(`${edit.file} no longer has '${edit.from}'`)
    return { ...loaded, source: source.replace(edit.from, edit.to) }
  },
})
