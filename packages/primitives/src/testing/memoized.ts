/** Wraps a pure function, so that tests which call it with the same JSON arguments share one result. */
export function memoized<Arguments extends readonly unknown[], Result>(
  compute: (...given: Arguments) => Result,
): (...given: Arguments) => Result {
  const results = new Map<string, Result>()
  return (...given) => {
    const key = JSON.stringify(given)
    if (!results.has(key)) results.set(key, compute(...given))
    return results.get(key) as Result
  }
}
