import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'rolldown'
import type { PlantedBug } from './planted-bugs.ts'
import { slowWalks } from './slow-walks.ts'

const clusterSources = join(import.meta.dirname, '../../../packages/cluster/src')

/** With the smallest, snapshots are sent all the time. With the largest, a restart replays the whole log. */
const defaultSnapshotEntriesChoices = [10, 40, 200, 1_000]

export interface SystemVariant {
  readonly bug?: PlantedBug
  readonly snapshotEntriesChoices?: readonly number[]
}

/**
 * Bundles the system with the product. A host then starts in a small part of the time that loading the sources takes.
 * @returns the system's file
 * @throws Error if the bug no longer fits the product's source
 */
export async function bundleSystem(
  folder: string,
  { bug = [], snapshotEntriesChoices = defaultSnapshotEntriesChoices }: SystemVariant = {},
): Promise<string> {
  const unplanted = new Set([...slowWalks, ...bug])
  const transform = (code: string, path: string) => {
    let changed: string | undefined
    for (const change of unplanted) {
      if (path !== join(clusterSources, change.file)) continue
      const parts: string[] = (changed ?? code).split(change.right)
      if (parts.length !== 2) continue
      unplanted.delete(change)
      changed = parts.join(change.wrong)
    }
    return changed
  }
  await build({
    input: join(import.meta.dirname, 'replicas.system.ts'),
    platform: 'node',
    plugins: [{ name: 'planted bug', transform }],
    output: {
      dir: folder,
      entryFileNames: 'bundle.cjs',
      chunkFileNames: '[name].cjs',
      format: 'cjs',
      dynamicImportInCjs: false,
      comments: false,
    },
    logLevel: 'warn',
  })
  for (const { file, right } of unplanted)
    throw new Error(
      `${file} does not have "${right}" exactly once: adapt planted-bugs.ts or slow-walks.ts to the code that is there now`,
    )
  const file = join(folder, 'replicas.system.mjs')
  writeFileSync(
    file,
    `import { replicasSystem } from './bundle.cjs'\nexport default replicasSystem([${snapshotEntriesChoices.join()}])\n`,
  )
  return file
}
