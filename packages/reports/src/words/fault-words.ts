/** The text for the end of a fault begins with these words. */
export const faultEndWords = 'end of'
