const number = /^\s*-?\d+(?:\.\d+)?\s*$/
/** RFC 3339, as written by Go, Python and JavaScript. */
const dateTime =
  /^\s*(\d{4})-(\d\d)-(\d\d)[T ](\d\d):(\d\d):(\d\d)(?:[.,](\d{1,9}))?\s*(?:Z|([+-]\d\d):?(\d\d))?\s*$/i

/**
 * Parses a time from a string: a number, or a date and time as nanoseconds since 1970. Undefined if it is
 * neither.
 */
export function timeInText(text: string): number | bigint | undefined {
  if (number.test(text)) return /\d{16}/.test(text) ? wholeNumber(text) : Number(text)
  const [
    found,
    year,
    month,
    day,
    hours,
    minutes,
    seconds,
    fraction = '',
    zone = '+00',
    more = '00',
  ] = dateTime.exec(text) ?? []
  if (found === undefined) return undefined
  const zoneMinutes = Number(zone) * 60 + (zone.startsWith('-') ? -1 : 1) * Number(more)
  const minute = Number(hours) * 60 + Number(minutes) - zoneMinutes
  const second = (daysSince1970(Number(year), Number(month), Number(day)) * 1440 + minute) * 60
  return BigInt(second + Number(seconds)) * 1_000_000_000n + BigInt(fraction.padEnd(9, '0'))
}

function wholeNumber(text: string): bigint | undefined {
  return text.includes('.') ? undefined : BigInt(text.trim())
}

/** In the Gregorian calendar. Years begin in March here, so that a leap day is the last. */
function daysSince1970(year: number, month: number, day: number): number {
  const inYear = (month + 9) % 12
  const years = month > 2 ? year : year - 1
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400)
  return years * 365 + leapDays + Math.floor((inYear * 153 + 2) / 5) + day - 1 - 719_468
}
