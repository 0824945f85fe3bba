/** Removes what must differ between two runs of one program: folders, process ids, and the frames of the loaders. */

/** The temporary folders have this prefix, by which a project's frames are recognized. */
export const folderPrefix = 'quorate-typescript-'

/** Reduces each stack frame of the project to its file name and line, and drops all other frames. */
export function comparable(output: string): string {
  return output
    .replace(/^ +at .*\n/gm, (frame) => locationIn(frame))
    .replace(/^\(node:\d+\)/gm, '(node)')
}

/** Keeps the message of an uncaught error, and the locations in its report. */
export function comparableCrash(output: string): string {
  return output
    .split('\n')
    .map((line) => (/^\w*Error: /.test(line) ? `${line}\n` : locationIn(line)))
    .join('')
}

function locationIn(line: string): string {
  const location = /([^/\\]+\.[cm]?[jt]sx?)(?:\?[^:]*)?:(\d+)/.exec(line)
  if (location === null || !line.includes(folderPrefix)) return ''
  // Node.js shows the file as a URL or as a path, depending on whether it has a source map.
  return `    at ${decodeURIComponent(location[1] ?? '')}:${location[2]}\n`
}
