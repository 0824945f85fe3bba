/**
 * Removes the first `count` elements of a list. Most often that is one, which `shift` removes in
 * place, while `splice` would allocate a list of what it removes.
 */
export function dropFirst(list: unknown[], count: number): void {
  // `shift` frees the storage of a list that becomes empty, so the next `push` would allocate again.
  if (count === list.length) while (list.length > 0) list.pop()
  else if (count === 1) list.shift()
  else if (count > 1) list.splice(0, count)
}
