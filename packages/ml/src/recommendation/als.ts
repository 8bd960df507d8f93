import { RDD } from "volley";
import type { RddLike } from "volley/extend";
import { requireRdd } from "volley/internal";
import * as z from "zod";
import { asRow, type Id, idKey, type Numeric, type Row, readId } from "../data/columns.js";
import { dot } from "../data/vector.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { column, learnerColumns, parseParams, seed } from "../model/schemas.js";
import type { Column, Columns, DistributedModel, RowWith, Stage, ValueOfColumn } from "../model/types.js";
import { withArgs } from "../tasks/kernel.js";
import type { FitOptions } from "../tasks/run.js";
import { type Factor, factorize } from "./factorize.js";
import { layOutRatings } from "./rating-blocks.js";
import { factorsOfSubset, type Recommendations, type RecommendOptions, recommend } from "./recommend.js";

/** The parameters of `als`. */
export interface AlsParams<User extends string, Item extends string, Rating extends string, Prediction extends string> {
  /** The column of user ids, which are strings or integers. Default: "user". */
  readonly userCol?: User | undefined;
  /** The column of item ids, which are strings or integers. Default: "item". */
  readonly itemCol?: Item | undefined;
  /** The column of ratings. Default: "rating". */
  readonly ratingCol?: Rating | undefined;
  /** The column to add. Default: "prediction". */
  readonly predictionCol?: Prediction | undefined;
  /** The number of elements of each factor. Default: 10. */
  readonly rank?: number | undefined;
  /** The number of iterations. Each solves the items, and then the users. Default: 10. */
  readonly maxIter?: number | undefined;
  /** The penalty on a factor's squared norm, which is multiplied by its id's number of ratings. Default: 0.1. */
  readonly regParam?: number | undefined;
  /** Treats ratings as evidence of a preference, such as numbers of views, and missing pairs as 0. Default: false. */
  readonly implicitPrefs?: boolean | undefined;
  /** With `implicitPrefs`, a pair has the confidence `1 + alpha * |rating|`. Default: 1. */
  readonly alpha?: number | undefined;
  /** Whether `transform` predicts NaN for an unknown user or item, or drops the row. Default: "nan". */
  readonly coldStartStrategy?: "nan" | "drop" | undefined;
  /** The seed of the initial factors. Default: 0. */
  readonly seed?: number | undefined;
}

/** The model of `als`. Its factors stay on executors, so `transform` is a join, which does not keep the order of rows. */
export interface AlsModel<User extends string, Item extends string, Prediction extends string, UserId = Id, ItemId = Id>
  extends DistributedModel<Columns<Column<User | Item, Id>, Column<Prediction, number>>> {
  /** The number of elements of each factor. */
  readonly rank: number;
  /** The factor of each user. */
  readonly userFactors: RDD<Factor<UserId>>;
  /** The factor of each item. */
  readonly itemFactors: RDD<Factor<ItemId>>;
  /**
   * Returns the `n` items with the highest predicted ratings for each user, or fewer if `exclude` leaves no more. It
   * compares every user with every item, on the executors.
   *
   * @throws INVALID_DATA from the action, if a row of `exclude` lacks an id
   * @example model.recommendForAllUsers(10, { exclude: ratings })
   * @see Spark's ALSModel.recommendForAllUsers
   */
  recommendForAllUsers(
    n: number,
    options?: RecommendOptions<RowWith<Column<User | Item, Id>>>,
  ): RDD<Recommendations<UserId, ItemId>>;
  /**
   * Like `recommendForAllUsers`, for the users in an RDD of ids or of rows with the users' column. Each has one row in the
   * result, except that a user whom `fit` has not seen has none.
   *
   * @example model.recommendForUserSubset(vc.parallelize([{ user: "ann" }]), 10, { exclude: ratings })
   * @see Spark's ALSModel.recommendForUserSubset
   */
  recommendForUserSubset<Row extends Id | RowWith<Column<User, Id>>>(
    users: RDD<Row>,
    n: number,
    options?: RecommendOptions<RowWith<Column<User | Item, Id>>>,
  ): RDD<Recommendations<UserId, ItemId>>;
  /** Like `recommendForAllUsers`, but returns the `n` users with the highest predicted ratings for each item. */
  recommendForAllItems(
    n: number,
    options?: RecommendOptions<RowWith<Column<User | Item, Id>>>,
  ): RDD<Recommendations<ItemId, UserId>>;
}

/** The stage that `als` returns. */
export interface AlsStage<User extends string, Item extends string, Rating extends string, Prediction extends string>
  extends Pick<
    Stage<Column<User | Item, Id> & Column<Rating, Numeric>, AlsModel<User, Item, Prediction>>,
    "stageTypes"
  > {
  /** Works like `Stage.fit`. The model's ids have the types of those in the rows. */
  fit<R extends RowWith<Column<User | Item, Id> & Column<Rating, Numeric>>>(
    rows: RddLike<R>,
    options?: FitOptions,
  ): Promise<AlsModel<User, Item, Prediction, ValueOfColumn<R, User, Id>, ValueOfColumn<R, Item, Id>>>;
}

const MODEL_PARAMS = {
  userCol: column.default("user"),
  itemCol: column.default("item"),
  predictionCol: learnerColumns.predictionCol,
  rank: z.int().min(1).default(10),
  coldStartStrategy: z.enum(["nan", "drop"]).default("nan"),
};

const PARAMS = {
  ...MODEL_PARAMS,
  ratingCol: column.default("rating"),
  maxIter: z.int().min(1).default(10),
  regParam: z.number().min(0).default(0.1),
  implicitPrefs: z.boolean().default(false),
  alpha: z.number().min(0).default(1),
  seed,
};

/**
 * Factorizes a matrix of ratings by alternating least squares. The predicted rating is the dot product of the user's and
 * the item's factors. The loss is the sum of the weighted squared errors and the penalties, per rating.
 *
 * @example (await als({ rank: 20, implicitPrefs: true }).fit(plays)).recommendForAllUsers(10)
 * @see Spark's ALS
 */
export function als<
  User extends string = "user",
  Item extends string = "item",
  Rating extends string = "rating",
  Prediction extends string = "prediction",
>(params?: AlsParams<User, Item, Rating, Prediction>): NoInfer<AlsStage<User, Item, Rating, Prediction>> {
  const settings = parseParams("als", params, PARAMS);
  return createStage("als", async (run, rows) => {
    const ratings = await layOutRatings(run, rows, settings);
    return model({ ...settings, ...(await factorize(run, ratings, settings)) });
  });
}

const factors = z.custom<RDD<Factor>>((value) => value instanceof RDD, "expected an RDD");

const model = defineModel(
  "als",
  { ...MODEL_PARAMS, userFactors: factors, itemFactors: factors },
  {
    fields({ userFactors, itemFactors, userCol, itemCol }) {
      const forUsers = { own: userFactors, ownCol: userCol, others: itemFactors, otherCol: itemCol };
      const forItems = { own: itemFactors, ownCol: itemCol, others: userFactors, otherCol: userCol };
      return {
        recommendForAllUsers: (n: number, options?: object) => recommend("recommendForAllUsers", forUsers, n, options),
        recommendForAllItems: (n: number, options?: object) => recommend("recommendForAllItems", forItems, n, options),
        recommendForUserSubset(users: RDD<unknown>, n: number, options?: object) {
          const name = "recommendForUserSubset";
          requireRdd(users, name);
          return recommend(name, { ...forUsers, own: factorsOfSubset(userFactors, users, userCol) }, n, options);
        },
      };
    },
    transform: ({ userFactors, itemFactors, userCol, itemCol, predictionCol, coldStartStrategy }, rows) =>
      rows
        .map(withArgs(keyByUser, userCol))
        .leftOuterJoin(userFactors.map(keyFactor))
        .map(withArgs(keyByItem, itemCol))
        .leftOuterJoin(itemFactors.map(keyFactor))
        .flatMap(withArgs(predictRating, { predictionCol, drop: coldStartStrategy === "drop" })),
  },
);

type WithUser = [row: Row, user: number[] | undefined];

function keyFactor({ id, features }: Factor): [Id, number[]] {
  return [idKey(id), features];
}

function keyByUser(userCol: string, row: unknown): [Id, Row] {
  return [readId(row, userCol), asRow(row)];
}

function keyByItem(itemCol: string, [, withUser]: [Id, WithUser]): [Id, WithUser] {
  return [readId(withUser[0], itemCol), withUser];
}

function predictRating(
  { predictionCol, drop }: { predictionCol: string; drop: boolean },
  [, [[row, user], item]]: [Id, [WithUser, number[] | undefined]],
): Row[] {
  if (user !== undefined && item !== undefined) return [{ ...row, [predictionCol]: dot(user, item) }];
  return drop ? [] : [{ ...row, [predictionCol]: Number.NaN }];
}
