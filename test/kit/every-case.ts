/**
 * Some matrices of cases take minutes: `npm run test:all` has those that differ most, and `EVERY_CASE=1 npm test -- FILE` has them all.
 */
export const EVERY_CASE = process.env["EVERY_CASE"] === "1";
