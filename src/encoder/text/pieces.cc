/* pieces.cc - calls of SentencePiece: the suite's only C++. No exception leaves this file. */
#include "pieces.h"

#include <cstdint>
#include <exception>
#include <memory>
#include <sentencepiece_processor.h>

struct orw_pieces {
    sentencepiece::SentencePieceProcessor processor;
};

orw_status orw_pieces_open(const char *path, const void *bytes, size_t count, orw_pieces **pieces) {
    *pieces = nullptr;
    try {
        auto made = std::make_unique<orw_pieces>();
        if (!made->processor.LoadFromSerializedProto({static_cast<const char *>(bytes), count}).ok())
            return orw_error(ORW_ERR_INPUT, "%s: damaged or of another kind, expected a SentencePiece model", path);
        *pieces = made.release();
        return ORW_OK;
    } catch (const std::exception &failure) {
        return orw_error(ORW_ERR_SYSTEM, "%s: SentencePiece failed: %s", path, failure.what());
    }
}

void orw_pieces_destroy(orw_pieces **pieces) {
    delete *pieces;
    *pieces = nullptr;
}

int orw_pieces_count(const orw_pieces *pieces) {
    return pieces->processor.GetPieceSize();
}

int32_t orw_pieces_find(const orw_pieces *pieces, const char *piece) {
    const int token = pieces->processor.PieceToId(piece);
    return pieces->processor.IdToPiece(token) == piece ? token : -1;
}

orw_status orw_pieces_encode(const orw_pieces *pieces, const char *text, size_t length,
                             void (*take)(void *context, int32_t token), void *context) {
    try {
        std::vector<int> tokens;
        if (!pieces->processor.Encode({text, length}, &tokens).ok())
            return orw_error(ORW_ERR_INPUT, "SentencePiece cannot cut a text into tokens: is spiece.model damaged?");
        for (const int token : tokens) take(context, token);
        return ORW_OK;
    } catch (const std::exception &failure) {
        return orw_error(ORW_ERR_SYSTEM, "SentencePiece failed: %s", failure.what());
    }
}
