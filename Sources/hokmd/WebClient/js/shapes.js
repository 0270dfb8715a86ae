// Checks of JSON that may come from anywhere.

/** @typedef {(value: any) => any} Shape Returns the known parts of a value, or throws if the value is not valid. */

// A name has 24 characters, and each may take several code units.
const TEXT_MOST = 200;

/** @type {(isValid: (value: any) => boolean) => Shape} */
export const shapeIf = (isValid) => (value) => {
  if (!isValid(value)) throw new TypeError("invalid value in a file");
  return value;
};
/** @type {(least: number, most: number) => Shape} */
export const integerShape = (least, most) => shapeIf((value) => Number.isInteger(value) && value >= least && value <= most);
/** @type {(values: unknown[]) => Shape} */
export const choiceShape = (values) => shapeIf((value) => values.includes(value));
/** @type {(shape: Shape) => Shape} */
export const optionalShape = (shape) => (value) => (value === null || value === undefined ? null : shape(value));
/** @type {(shape: Shape, least: number, most: number) => Shape} */
export const listShape = (shape, least, most) => (value) =>
  shapeIf((list) => Array.isArray(list) && list.length >= least && list.length <= most)(value).map(shape);
/** @type {(fields: Record<string, Shape>) => Shape} */
export const objectShape = (fields) => (value) =>
  Object.fromEntries(Object.entries(fields).map(([name, shape]) => [name, shape(value[name])]));

export const flagShape = choiceShape([true, false]);
export const textShape = shapeIf((value) => typeof value === "string" && value.length <= TEXT_MOST);
