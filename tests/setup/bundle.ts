import { spawnSync } from 'node:child_process'

/** Tests start the command and its nodes hundreds of times: they run the bundle that users install, which this rebuilds. */
export default function setup(): void {
  const words = process.argv.slice(2)
  const filters = words.filter((word, i) => !/^(-|run$)/.test(word) && words[i - 1] !== '--project')
  // Any other filter may match a test of the command or the cluster, which must never run an old bundle.
  const isNeeded =
    filters.length === 0 ||
    !filters.every((filter) => /^packages.(?!cli|cluster)[\w-]+[\\/]/.test(filter))
  if (!isNeeded) return
  const { status } = spawnSync(process.execPath, ['scripts/bundle.js', '--tests'], {
    cwd: new URL('../..', import.meta.url),
    stdio: 'inherit',
  })
  if (status !== 0) throw new Error('the command could not be bundled for its tests')
}
