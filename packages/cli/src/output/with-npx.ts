/** If npm or npx has started this process, `quorate` may not be on the path, but npx finds it. */
export function withNpx(command: string): string {
  return process.env.npm_command === undefined ? command : `npx ${command}`
}
