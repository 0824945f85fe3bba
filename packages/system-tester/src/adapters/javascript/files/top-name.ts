const { isAbsolute, normalize, relative, sep } = process.getBuiltinModule('node:path')

/** The first segment of a path, relative to a directory. It is empty for a path outside the directory. */
export function topName(directory: string, path: string): string {
  // Windows prefixes most paths with a namespace.
  const plain = path.replace(/^\\\\\?\\/, '')
  if (isAbsolute(plain) && !plain.startsWith(directory)) return ''
  const within = isAbsolute(plain) ? relative(directory, plain) : normalize(plain)
  return within.split(sep, 1)[0] ?? ''
}
